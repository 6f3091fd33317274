# yaml-language-server: $schema=experiment.schema.json
question: Which of all strategies avoid a slow instance?
answer: >-
  Least connections and random two. They sent the slow instance {share in least-conn} and {share in random-two} of the
  requests, while round robin kept sending it {share in round-robin}.
about: >-
  One of three instances answers 200 ms later, while its probes stay healthy. Only the strategies that count requests in
  flight notice it. The hashes send it the same clients as before, however few or many these are.
zh:
  question: 所有策略中，哪些能绕开一个变慢的实例？
  answer: 最少连接和随机二选一。它们分别只把 {share in least-conn} 和 {share in random-two} 的请求发给慢实例，而轮询仍然发给它 {share in round-robin}。
  about: 三个实例中的一个每次响应都慢 200 毫秒，而探针仍然正常。只有统计在途请求的策略能察觉；哈希策略仍把原来的客户端发给它，不论这些客户端是多是少。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
load: { rate: 200, duration: 10s, warm-up: 2s, clients: 30, scenario: hot-sku }
variants:
  round-robin: { load: { strategy: round-robin } }
  weighted: { load: { strategy: weighted } }
  least-conn: { load: { strategy: least-conn } }
  random-two: { load: { strategy: random-two } }
  ip-hash: { load: { strategy: ip-hash } }
  consistent-hash: { load: { strategy: consistent-hash } }
rounds: 2
timeline:
  - { at: 2s, for: 6s, slow: inventory-2, by: 200ms }
figures:
  - { figure: share, of: inventory-2, during: 2s-8s }
  - { figure: p95, during: 2s-8s }
expect:
  - { figure: success-rate, min: 100% }
  - { figure: share, of: inventory-2, during: 2s-8s, variant: [round-robin, weighted], min: 30% }
  - { figure: share, of: inventory-2, during: 2s-8s, variant: [least-conn, random-two], max: 15% }
