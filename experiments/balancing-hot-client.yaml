# yaml-language-server: $schema=experiment.schema.json
question: Which strategies spread the requests of one hot client?
answer: >-
  Round robin, weighted, least connections and random two do. The busiest of three instances got
  {busiest-share in round-robin} of the requests with round robin, but {busiest-share in ip-hash} with the hash of the
  address.
about: >-
  One client sends 60 % of all requests. The hashes keep each client on one instance, so one instance gets
  that client's requests on top of its usual share.
zh:
  question: 哪些策略能分散一个热点客户端的请求？
  answer: 轮询、加权、最少连接和随机二选一都能。三个实例中最忙的那个在轮询下收到 {busiest-share in round-robin} 的请求，在 IP 哈希下则收到 {busiest-share in ip-hash}。
  about: 一个客户端发出全部请求的 60%。哈希策略把每个客户端固定在一个实例上，于是有一个实例除了平常的份额，还要承担这个客户端的全部请求。
shop: { stage: 10, values: { services: { inventory: { replicas: 3 } } } }
load: { rate: 200, duration: 6s, warm-up: 2s, clients: 30, hot-client: 60%, scenario: hot-sku }
variants:
  round-robin: { load: { strategy: round-robin } }
  weighted: { load: { strategy: weighted } }
  least-conn: { load: { strategy: least-conn } }
  random-two: { load: { strategy: random-two } }
  ip-hash: { load: { strategy: ip-hash } }
  consistent-hash: { load: { strategy: consistent-hash } }
rounds: 2
figures: [busiest-share]
expect:
  - { figure: success-rate, min: 100% }
  - { figure: busiest-share, variant: [round-robin, weighted, least-conn, random-two], max: 45% }
  - { figure: busiest-share, variant: ip-hash, min: 55% }
