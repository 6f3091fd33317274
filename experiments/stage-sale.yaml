# yaml-language-server: $schema=experiment.schema.json
question: Which stage confirms more orders during a sale?
answer: >-
  With one primary, stage 7 confirmed orders at {capacity in stage 7}. With a cluster for each database, stage 8
  reached {capacity in stage 8}.
about: >-
  All requests are orders, on the machines of `stage-capacity`. Replicas, search and cache take no write from the primary. Stage 8
  does, with a PostgreSQL cluster for each database. Its price: without a coordinator, an order that times out
  while the capacity is measured stays PENDING until its customer retries.
zh:
  question: 促销时，哪个阶段能确认更多订单？
  answer: 只有一个主库的阶段 7 确认订单的速率是 {capacity in stage 7}；每个数据库各有一个集群的阶段 8 达到 {capacity in stage 8}。
  about: 所有请求都是订单，机器与 `stage-capacity` 相同。副本、搜索和缓存都不能替主库分担写入；阶段 8 为每个数据库配一个 PostgreSQL 集群，才做到了这一点。代价：查找容量时会出现过载，而没有协调者，超时的订单会一直处于 PENDING，直到顾客重试。
shop: { values: { machines: { cpu: 0.1, overrides: { nginx: 0.4 } }, catalogue: { products: 2000 } } }
# A few accounts would fall unevenly on the shards.
load: { rate: 10, duration: 3s, clients: 120, scenario: { order: 100 } }
variants:
  stage 7:
    {
      shop:
        { stage: 7, values: { services: &services { monolith: { replicas: 5 }, search: { replicas: 3 } } } },
    }
  stage 8: { shop: { stage: 8, values: { services: *services, postgres: { layout: separate } } } }
figures: [capacity]
expect:
  - { invariants: hold, variant: stage 7 }
  - { figure: lost-orders, max: 0 }
