# yaml-language-server: $schema=experiment.schema.json
question: How do we split the database while customers order?
answer: >-
  Live: no request failed, no order was lost, and the shop never went longer than {outage in live} without a success.
  Stop and copy failed {failed-requests in stop and copy} requests, and a switch that left the old database writable lost
  {lost-orders in switch without a fence} confirmed orders.
about: >-
  Three ways from stage 7 to stage 8, under the same load. Stop and copy loses nothing, but needs downtime. A switch
  without a fence (a write block on the old database) needs no downtime. But the old database still confirms orders
  after the copy has ended, and these orders are lost. The live way holds new requests for a moment, blocks writes to the
  old database, and lets the copy catch up: some requests wait, but none fails, and no order is lost.
zh:
  question: 顾客还在下单，怎样拆分数据库？
  answer: 在线迁移并隔离旧库：没有请求失败，没有订单丢失，两次成功响应的最长间隔是 {outage in live}。停机复制让 {failed-requests in stop and copy} 个请求失败，不隔离旧库就切换则丢失了 {lost-orders in switch without a fence} 笔已确认的订单。
  about: 在同样的负载下，用三种方法从阶段 7 走到阶段 8。停机复制不丢数据，但商店要停机。不隔离旧库就切换，商店不停机，但复制结束后旧库仍在确认订单，这些订单就丢了。在线迁移先暂缓新请求，隔离旧库，再等复制追平：部分请求需要等待，但没有请求失败，也不丢订单。
shop: { stage: 7 }
load: { rate: 50, duration: 40s, warm-up: 2s, clients: 6, scenario: { browse: 2, order: 1 } }
variants:
  stop and copy: { timeline: [{ at: 2s, evolve: 8, method: stop-and-copy }] }
  switch without a fence: { timeline: [{ at: 2s, evolve: 8, method: unfenced }] }
  live: { timeline: [{ at: 2s, evolve: 8, method: live }] }
figures:
  - failed-requests
  - lost-orders
  - outage
expect:
  - { figure: failed-requests, variant: stop and copy, min: 1 }
  - { figure: lost-orders, variant: switch without a fence, min: 1 }
  - { figure: lost-orders, variant: [stop and copy, live], max: 0 }
  - { figure: failed-requests, variant: live, max: 0 }
  - { figure: outage, variant: live, max: 2s }
  - { invariants: hold, variant: [stop and copy, live] }
