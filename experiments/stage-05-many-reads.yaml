# yaml-language-server: $schema=experiment.schema.json
question: Do replicas take the reads off the primary?
answer: >-
  Yes. The primary answered {primary-reads in stage 5} of the reads instead of {primary-reads in stage 4}. But while
  the replicas lagged, {stale-reads in stage 5} of the reads of a new order missed it.
about: >-
  Gain: the replicas answer the reads. Price: while they lag, a customer who reads at the level "eventual" can miss the
  order that was just confirmed. Set consistency to read-your-writes, and these stale reads disappear.
zh:
  question: 副本能替主库分担读请求吗？
  answer: 能。主库响应的读请求从 {primary-reads in stage 4} 降到 {primary-reads in stage 5}。但副本延迟期间，对新订单的读取有 {stale-reads in stage 5} 没有读到它。
  about: 收益：读请求由副本响应。代价：副本延迟时，按最终一致性（eventual）读取的顾客可能看不到刚刚确认的订单。把 consistency 改为 read-your-writes，这些过期读就会消失。
load: { rate: 100, duration: 5s, warm-up: 2s, scenario: { browse: 1, hot-sku: 1 }, consistency: eventual }
variants:
  stage 4: { shop: { stage: 4 } }
  stage 5: { shop: { stage: 5 } }
rounds: 2
timeline:
  - { at: 0s, lag: replicas, by: 500ms, optional: true }
figures: [primary-reads, stale-reads, memory]
expect:
  - invariants: hold
  - { figure: primary-reads, variant: stage 4, min: 100% }
  - { figure: primary-reads, variant: stage 5, max: 10% }
  - { figure: stale-reads, variant: stage 4, max: 0% }
  - { figure: stale-reads, variant: stage 5, min: 1% }
