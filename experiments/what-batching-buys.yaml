# yaml-language-server: $schema=experiment.schema.json
question: 'Which change from stage 9 to stage 10 confirms more orders: the transport, the coordinator, or batching?'
answer: >-
  Stage 9 confirmed orders at {capacity in stage 9}, with one database for orders at {capacity in one shard}, and over gRPC at
  {capacity in gRPC}. Adding the coordinator gave {capacity in coordinator}, and adding batching gave {capacity in batching}.
about: >-
  Each variant changes one thing in the variant before it, and the last variant is stage 10. The coordinator runs a saga, and
  comes with the control plane, the store and streams. It buys atomicity, for more work in each order. Batching lets concurrent
  orders share statements, messages and log writes. It does not need distributed transactions: a monolith could batch too.
  All processes share the cores of this computer. Each capacity is measured once, so ignore differences below a third.
  Without the coordinator, an order that times out during the search for the capacity stays PENDING, which breaks an invariant.
zh:
  question: 从阶段 9 到阶段 10，是哪项改动让确认的订单更多：传输方式、协调者，还是批处理？
  answer: 阶段 9 确认订单的速率是 {capacity in stage 9}，只用一个订单数据库时是 {capacity in one shard}，改用 gRPC 后是 {capacity in gRPC}。加上协调者后是 {capacity in coordinator}，再加上批处理后是 {capacity in batching}。
  about: 每个变体只在前一个变体上改动一处，最后一个变体就是阶段 10。协调者执行 Saga，与它一起加入的还有控制平面、存储和流式调用。它换来的是原子性，代价是每个订单的工作更多。批处理让并发的订单共用语句、消息和日志写入。它并不需要分布式事务：单体应用同样可以批处理。所有进程共用这台计算机的核。每个容量只测量一次，因此小于三分之一的差异可以忽略。没有协调者时，在查找容量期间超时的订单会一直处于 PENDING，从而破坏一条不变量。
load: { rate: 10, duration: 2s, warm-up: 1s, clients: 64, scenario: order }
variants:
  stage 9: { shop: { stage: 9 } }
  one shard: { shop: { stage: 9, values: { postgres: { orderShards: 1 } } } }
  gRPC: { shop: { stage: 9, values: { postgres: { orderShards: 1 }, transport: grpc } } }
  coordinator: { shop: { stage: 10, values: { orders: { batching: false } } } }
  batching: { shop: { stage: 10 } }
figures: [capacity]
expect:
  - { invariants: hold, variant: [coordinator, batching] }
  - { figure: lost-orders, max: 0 }
