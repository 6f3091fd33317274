# yaml-language-server: $schema=experiment.schema.json
question: Which strategy suits instances of unequal speed?
answer: >-
  Weights, or least connections. They sent the slowest instance {share of inventory-3 in weighted} and
  {share of inventory-3 in least-conn} of the requests, against {share of inventory-3 in round-robin} with round
  robin.
about: >-
  The second instance needs 20 ms more for each request, and the third one 60 ms more. Weights say so in advance, and the
  strategies that count requests in flight find it out.
zh:
  question: 哪种策略适合快慢不一的实例？
  answer: 加权或最少连接。它们分别把 {share of inventory-3 in weighted} 和 {share of inventory-3 in least-conn} 的请求发给最慢的实例，而轮询是 {share of inventory-3 in round-robin}。
  about: 第二个实例处理每个请求多花 20 毫秒，第三个多花 60 毫秒。权重事先说明了这一点，而统计在途请求的策略会自己发现。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
load: { rate: 200, duration: 8s, warm-up: 2s, clients: 30, scenario: hot-sku }
variants:
  round-robin: { load: { strategy: round-robin } }
  weighted:
    { balance: { frontDoor: weighted, weights: { inventory-1: 700, inventory-2: 200, inventory-3: 100 } } }
  least-conn: { load: { strategy: least-conn } }
  random-two: { load: { strategy: random-two } }
  ip-hash: { load: { strategy: ip-hash } }
  consistent-hash: { load: { strategy: consistent-hash } }
rounds: 2
timeline:
  - { at: 0s, slow: inventory-2, by: 20ms }
  - { at: 0s, slow: inventory-3, by: 60ms }
figures:
  - { figure: share, of: inventory-1 }
  - { figure: share, of: inventory-3 }
expect:
  - { figure: success-rate, min: 100% }
  - { figure: share, of: inventory-3, variant: [weighted, least-conn], below: round-robin }
