# yaml-language-server: $schema=experiment.schema.json
question: How long is the shop down when its database hangs?
answer: >-
  Without a replica, for the whole hang: {outage (order) in stage 4}. With replicas, orders stopped for
  {outage (order) in stage 5}, and product reads for {outage (hot-sku) in stage 5}.
about: >-
  The primary stops for 10 s. Gain: a replica is promoted after a few seconds, and products can be read meanwhile.
  Cost: each commit waits for a replica, so that the promoted replica has every confirmed order.
zh:
  question: 数据库卡住时，商店会停机多久？
  answer: 没有副本时，卡多久就停多久：{outage (order) in stage 4}。有副本时，下单中断 {outage (order) in stage 5}，商品读取中断 {outage (hot-sku) in stage 5}。
  about: 主库停顿 10 秒。收益：几秒后一个副本被提升为主库，期间仍可读取商品。代价：每次提交都要等待副本，这样被提升的副本才拥有全部已确认的订单。
load: { rate: 40, duration: 13s, warm-up: 2s, timeout: 2s, clients: 6, scenario: { hot-sku: 3, order: 1 } }
variants:
  stage 4: { shop: { stage: 4 } }
  stage 5: { shop: { stage: 5 } }
rounds: 2
timeline:
  - { at: 1s, for: 10s, pause: primary }
figures:
  - { figure: outage, scenario: order }
  - { figure: outage, scenario: hot-sku }
  - lost-orders
expect:
  - { figure: outage, scenario: order, variant: stage 4, min: 9s }
  - { figure: outage, scenario: order, variant: stage 5, below: stage 4 }
  - { figure: outage, scenario: hot-sku, variant: stage 5, below: stage 4 }
