# yaml-language-server: $schema=experiment.schema.json
question: Do customers notice the cache during a traffic spike on one product?
answer: >-
  Without the cache, {failure-rate in stage 6} of the requests failed, and the p99 latency was {p99 in stage 6}.
  With the cache, {failure-rate in stage 7} failed, and the p99 was {p99 in stage 7}.
about: >-
  Everyone reads the same product, faster than stage 6 can answer, on the small machines of `stage-capacity`. Each read is one
  prepared statement by primary key, so no better SQL would help. The instances are the limit, because a query costs them as much as the rest of a request. With the cache, an instance shares one lookup among all
  reads of a tenth of a second. More instances and replicas would also help, but cost more machines than one Redis.
  The cache does not make the shop immune: on such small machines, stage 7 also sheds a part of the requests in some rounds.
zh:
  question: 一件商品被疯抢时，顾客能感觉到缓存吗？
  answer: 没有缓存时，{failure-rate in stage 6} 的请求失败，p99 延迟为 {p99 in stage 6}；有缓存时，{failure-rate in stage 7} 的请求失败，p99 为 {p99 in stage 7}。
  about: 所有人都在读同一件商品，速率超过阶段 6 的容量，机器与 `stage-capacity` 相同。每次读取只是一条按主键查询的预编译语句，所以优化 SQL 无济于事。瓶颈是实例：一次查询消耗的 CPU 与请求的其余部分相当。有了缓存，一个实例在十分之一秒内的所有读取共用一次查找。增加实例和副本也有效，但比一台 Redis 需要更多机器。缓存并不能让商店免疫：在这么小的机器上，阶段 7 在某些轮次中也会拒绝一部分请求。
shop:
  values:
    machines: { cpu: 0.1, overrides: { nginx: 0.4 } }
    catalogue: { products: 2000 }
    services: { monolith: { replicas: 5 }, search: { replicas: 3 } }
# Both variants get the same rate: this percentage of the capacity of stage 6, which the run measures first.
# Round robin would keep feeding an instance that the sudden start has overloaded, so a fifth would fail at both stages.
load:
  { rate: 150%, duration: 6s, warm-up: 9s, timeout: 1s, clients: 30, scenario: hot-sku, strategy: least-conn }
variants:
  stage 6: { shop: { stage: 6 } }
  stage 7: { shop: { stage: 7 } }
rounds: 2
figures: [failure-rate, p99]
expect:
  - { figure: failure-rate, variant: stage 6, min: 10% }
  - { figure: failure-rate, variant: stage 7, below: stage 6 }
