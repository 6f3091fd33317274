# yaml-language-server: $schema=experiment.schema.json
question: Which strategy copes with one slow instance?
answer: >-
  Least connections. It sent the slow instance {share in least-conn} of the requests, while round robin kept sending
  it {share in round-robin}.
about: >-
  One of three instances of the inventory answers 200 ms later, while its probes stay healthy. Round robin keeps sending
  it every third request. Least connections sees the requests that pile up there, and avoids it.
zh:
  question: 哪种策略能应对一个变慢的实例？
  answer: 最少连接。它只把 {share in least-conn} 的请求发给慢实例，而轮询仍然发给它 {share in round-robin}。
  about: 三个库存实例中的一个每次响应都慢 200 毫秒，而它的探针仍然正常。轮询照旧把三分之一的请求发给它；最少连接能看到那里积压的请求，于是绕开它。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
load: { rate: 200, duration: 20s, scenario: { hot-sku: 9, order: 1 }, seed: 1 }
variants:
  round-robin: { load: { strategy: round-robin } }
  least-conn: { load: { strategy: least-conn } }
rounds: 3
timeline:
  - { at: 5s, for: 10s, slow: inventory-2, by: 200ms }
expect:
  - invariants: hold
  - { figure: lost-orders, max: 0 }
  - { figure: share, of: inventory-2, during: 5s-15s, variant: least-conn, max: 15% }
  - { figure: share, of: inventory-2, during: 5s-15s, variant: round-robin, min: 25% }
