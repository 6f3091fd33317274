# yaml-language-server: $schema=experiment.schema.json
question: How many SQL statements do hot and missing products cause?
answer: >-
  Without a cache, {statements in stage 6} statements for each request. With the cache, {statements in stage 7}.
about: >-
  Gain: the cache answers for the popular product, and knows which products do not exist. Cost: one more server,
  which can be stale, slow or down. "tristate lab cache" attacks it.
zh:
  question: 热门商品和不存在的商品会引起多少条 SQL？
  answer: 没有缓存时，每个请求 {statements in stage 6} 条；有缓存时为 {statements in stage 7} 条。
  about: 收益：热门商品由缓存响应，缓存也知道哪些商品不存在。代价：多了一台服务器，它可能过期、变慢或宕机。“tristate lab cache”会攻击它。
load: { rate: 200, duration: 5s, warm-up: 2s, scenario: { hot-sku: 4, absent-sku: 1 } }
variants:
  stage 6: { shop: { stage: 6 } }
  stage 7: { shop: { stage: 7 } }
rounds: 2
figures: [statements, processes]
expect:
  - { figure: success-rate, min: 100% }
  - { figure: statements, variant: stage 6, min: 1 }
  - { figure: statements, variant: stage 7, max: 0.4 }
