# yaml-language-server: $schema=experiment.schema.json
question: Do replicas take the reads off the primary?
answer: >-
  Yes. The primary answered {primary-reads in stage 5} of the reads instead of {primary-reads in stage 4}. While the
  replicas lagged, {stale-reads in stage 5} of the reads of a new order missed it at the default level, and
  {stale-reads in stage 5 with eventual} at the level eventual.
about: >-
  Gain: the replicas answer the reads. Cost: they lag. At the default level, read-your-writes, a customer who has just
  ordered waits for a replica, or reads from the primary. At the level eventual, that customer can miss the order.
zh:
  question: 副本能替主库分担读请求吗？
  answer: 能。主库响应的读请求从 {primary-reads in stage 4} 降到 {primary-reads in stage 5}。副本延迟期间，对新订单的读取在默认级别下有 {stale-reads in stage 5} 没有读到它，在 eventual 级别下为 {stale-reads in stage 5 with eventual}。
  about: 收益：读请求由副本响应。代价：副本有延迟。在默认级别读己之写（read-your-writes）下，刚下单的顾客会等待副本，或者从主库读取。在最终一致性（eventual）级别下，这位顾客可能看不到自己的订单。
load: { rate: 100, duration: 5s, warm-up: 2s, scenario: { browse: 1, hot-sku: 1 } }
variants:
  stage 4: { shop: { stage: 4 } }
  stage 5: { shop: { stage: 5 } }
  stage 5 with eventual: { shop: { stage: 5 }, load: { consistency: eventual } }
rounds: 2
timeline:
  - { at: 0s, lag: replicas, by: 500ms, optional: true }
figures: [primary-reads, stale-reads, memory]
expect:
  - invariants: hold
  - { figure: primary-reads, variant: stage 4, min: 100% }
  - { figure: primary-reads, variant: [stage 5, stage 5 with eventual], max: 10% }
  - { figure: stale-reads, variant: [stage 4, stage 5], max: 0% }
  - { figure: stale-reads, variant: stage 5 with eventual, min: 1% }
