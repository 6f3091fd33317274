# yaml-language-server: $schema=experiment.schema.json
question: Which strategy copes with one slow instance?
answer: >-
  Least connections, like random two. It cut the share of slow requests from
  {slow-share in round-robin} with round robin to {slow-share in least-conn}, and the mean latency from
  {mean in round-robin} to {mean in least-conn}.
about: >-
  One of three instances of the inventory answers 300 ms later, while its probes stay healthy. Least connections and
  random two see the requests that pile up there, and avoid it. Round robin, equal weights and the two hashes keep
  sending it the same share. Every strategy sends it some requests, so the p99 hides the gain.
zh:
  question: 哪种策略能应对一个变慢的实例？
  answer: 最少连接和随机二选一。最少连接把慢请求的占比从轮询的 {slow-share in round-robin} 降到 {slow-share in least-conn}，平均延迟从 {mean in round-robin} 降到 {mean in least-conn}。
  about: 三个库存实例中的一个每次响应都慢 300 毫秒，而它的探针仍然正常。最少连接和随机二选一能看到那里积压的请求，于是绕开它。轮询、等权重的加权和两种哈希仍把同样比例的请求发给它。每种策略都会发给它一些请求，所以 p99 看不出收益。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
# The load has only reads. Orders reach the inventory without nginx, and would overload a slow machine.
load: { rate: 100, duration: 4s, warm-up: 1s, clients: 60, scenario: hot-sku }
variants:
  # All variants share one shop, which the first variant warms up.
  round-robin: { load: { strategy: round-robin, warm-up: 4s } }
  weighted: { load: { strategy: weighted } }
  ip-hash: { load: { strategy: ip-hash } }
  consistent-hash: { load: { strategy: consistent-hash } }
  random-two: { load: { strategy: random-two } }
  least-conn: { load: { strategy: least-conn } }
timeline:
  - { at: 1s, slow: inventory-2, by: 300ms }
figures:
  - { figure: slow-share, limit: 250ms, during: 2s-4s }
  - { figure: mean, during: 2s-4s }
  - { figure: p90, during: 2s-4s }
expect:
  - { figure: share, of: inventory-2, during: 2s-4s, variant: [round-robin, weighted], min: 25% }
  - { figure: share, of: inventory-2, during: 2s-4s, variant: [random-two, least-conn], max: 15% }
  - { figure: slow-share, limit: 250ms, during: 2s-4s, variant: [random-two, least-conn], max: 15% }
