# yaml-language-server: $schema=experiment.schema.json
question: What helps when every instance is sometimes slow?
answer: >-
  Hedging: it cuts the p99 from {p99 in round-robin} to {p99 in hedged}, with only {amplification in hedged} as many
  attempts. Least connections leaves it at {p99 in least-conn}. But a hedged order must keep its idempotency key: with new keys,
  {double-charges in hedged with new keys} purchases were charged twice.
about: >-
  In each of three instances, 5 % of the requests take 500 ms longer. No balancing strategy helps, because there is no
  slow instance to avoid. A client that hedges sends a second attempt after 100 ms without a response, and takes the
  response that comes first. The slow attempt still runs to its end, so two different keys make two orders.
zh:
  question: 每个实例都偶尔变慢时，什么办法有效？
  answer: 对冲请求：它把 p99 从 {p99 in round-robin} 降到 {p99 in hedged}，尝试次数只是原来的 {amplification in hedged}，而最少连接仍是 {p99 in least-conn}。但对冲的订单必须沿用幂等键：换了新键，就有 {double-charges in hedged with new keys} 次购买被重复扣款。
  about: 三个实例中的每一个都有 5 % 的请求慢 500 毫秒。没有哪个实例可以绕开，所以任何负载均衡策略都无济于事。使用对冲的客户端在 100 毫秒没有响应后发出第二次尝试，并采用先到的响应。慢的那次尝试仍会执行到底，因此如果两次尝试的键不同，就会产生两笔订单。
shop: { stage: 4 }
load: { rate: 100, duration: 5s, warm-up: 2s, scenario: { hot-sku: 2, order: 1 } }
# Least connections and two random choices are the only strategies that react to slow responses.
variants:
  least-conn: { load: { strategy: least-conn } }
  random-two: { load: { strategy: random-two } }
  # The last three variants share one shop, which is warm when the hedging begins. The hedge waits longer than an
  # ordinary order takes, because needless hedges would spend the budget.
  round-robin: { load: { strategy: round-robin } }
  hedged: { load: { strategy: round-robin, retry: { hedge: 100ms, budget: 10% } } }
  hedged with new keys: { load: { strategy: round-robin, retry: { hedge: 100ms, budget: 10%, key: new } } }
timeline:
  # The budget begins empty, and the first second earns ten hedges.
  - { at: 1s, slow: monolith, by: 500ms, share: 5% }
figures: [p99, amplification, double-charges]
expect:
  - { figure: p99, variant: [round-robin, least-conn, random-two], min: 490ms }
  - { figure: p99, variant: [hedged, hedged with new keys], max: 0.49x, relative-to: round-robin }
  - { figure: amplification, variant: [hedged, hedged with new keys], max: 1.1 }
  - { figure: double-charges, variant: hedged, max: 0 }
  - { figure: double-charges, variant: hedged with new keys, min: 1 }
  - { figure: success-rate, variant: [hedged, hedged with new keys], min: 100% }
  - invariants: hold
