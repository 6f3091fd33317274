# yaml-language-server: $schema=experiment.schema.json
question: What happens to the database when Redis dies?
about: >-
  During a flash sale, nine of ten requests read one popular product, and the others ask for products that do not exist.
  Redis is down for six seconds. Without protections, every read then goes to the database. With them, each instance
  answers from its own copy of the popular product, which may be up to 20 seconds old. Requests for missing products
  still reach the database, because the filter that knows them is in Redis. The load is low, so the database survives in both variants.
answer: >-
  Without the cache's protections it gets every read, and its load rises from {statements during 0s-3s in no protections} to
  {statements during 5s-9s in no protections} SQL statements per request. With them it reaches only {statements during 5s-9s in protections},
  because the instances still answer {cache-hit-rate during 5s-9s in protections} of the reads from memory.
zh:
  question: Redis 宕机时，数据库会怎样？
  about: 促销期间，九成请求读取同一件热门商品，其余请求查询不存在的商品。Redis 宕机六秒。没有保护措施时，每次读取都会落到数据库上。有保护措施时，每个实例用自己保存的热门商品副本作答，副本最多可能是 20 秒之前的。查询不存在商品的请求仍会到达数据库，因为识别它们的过滤器存放在 Redis 里。负载不高，所以两种方案下数据库都撑得住。
  answer: 没有缓存保护措施时，每次读取都落到数据库上，每个请求的 SQL 从 {statements during 0s-3s in no protections} 条升到 {statements during 5s-9s in no protections} 条。有保护措施时只升到 {statements during 5s-9s in protections} 条，因为各实例仍能用内存回答 {cache-hit-rate during 5s-9s in protections} 的读取。
shop: { stage: 7 }
load: { rate: 100, duration: 12s, warm-up: 3s, scenario: { hot-sku: 9, absent-sku: 1 } }
variants:
  no protections:
    settings:
      cache: { localCopies: off, singleFlight: off, boundedLoads: off, filter: off, nullMarker: off }
  protections: {}
timeline:
  - { at: 4s, for: 6s, kill: redis }
figures:
  - { figure: statements, during: 0s-3s }
  - { figure: statements, during: 5s-9s }
  - { figure: cache-hit-rate, during: 0s-3s }
  - { figure: cache-hit-rate, during: 5s-9s }
expect:
  - { figure: cache-hit-rate, during: 0s-3s, min: 80% }
  - { figure: cache-hit-rate, during: 5s-9s, variant: no protections, max: 0% }
  - { figure: cache-hit-rate, during: 5s-9s, variant: protections, min: 80%, max: 95% }
  - { figure: statements, during: 5s-9s, variant: protections, max: 0.4x, relative-to: no protections }
  - { figure: failed-requests, max: 0 }
