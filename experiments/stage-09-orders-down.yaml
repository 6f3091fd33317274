# yaml-language-server: $schema=experiment.schema.json
question: Can customers see products while every instance that takes orders is down?
answer: >-
  Yes, once the inventory is a service of its own: {failure-rate in stage 9} of the product reads failed, against
  {failure-rate in stage 8} in the monolith.
about: >-
  A bad release of the order code crashes all instances that run it. Gain: the inventory is an application of its own,
  and keeps answering. Cost: more processes, and an order now waits for calls over the network. At both stages, the
  orders that the crash interrupts can stay PENDING, and then break an invariant. Stage 10 finishes such orders.
zh:
  question: 所有接单实例都宕机时，顾客还能看到商品吗？
  answer: 库存成为独立的服务之后就能：{failure-rate in stage 9} 的商品读取失败，而单体应用中是 {failure-rate in stage 8}。
  about: 订单代码的一次错误发布让运行它的实例全部崩溃。收益：库存是独立的应用，仍然正常响应。代价：进程更多，而且订单要等待网络调用。在这两个阶段，被崩溃打断的订单都可能一直处于 PENDING，从而破坏不变量；阶段 10 会完成这样的订单。
load: { rate: 60, duration: 7s, warm-up: 2s, clients: 6, scenario: { hot-sku: 9, order: 1 } }
variants:
  stage 8: { shop: { stage: 8 } }
  stage 9: { shop: { stage: 9 } }
rounds: 2
timeline:
  - { at: 2s, for: 3s, kill: order-takers }
figures:
  - { figure: failure-rate, scenario: hot-sku, during: 2.5s-5s }
  - { figure: p50, scenario: order, during: 0s-2s }
  - processes
  - memory
expect:
  - { figure: failure-rate, scenario: hot-sku, during: 2.5s-5s, variant: stage 8, min: 100% }
  - { figure: failure-rate, scenario: hot-sku, during: 2.5s-5s, variant: stage 9, max: 0% }
  - { figure: lost-orders, max: 0 }
