# yaml-language-server: $schema=experiment.schema.json
question: Which strategies avoid an instance that fails half of its requests?
answer: >-
  None of them. While the instance failed, {failure-rate during 2s-8s in round-robin} of all requests failed with
  round robin, {failure-rate during 2s-8s in least-conn} with least connections, and
  {failure-rate during 2s-8s in ip-hash} with the hash of the address.
about: >-
  One of three instances rejects half of its requests at once, while its probes stay healthy. A fast rejection leaves no
  request in flight, so counting connections does not reveal it.
  A hash can look better or worse only because few or many of the clients happen to belong to that instance.
zh:
  question: 哪些策略能绕开一个半数请求都失败的实例？
  answer: 一个也不能。实例故障期间，轮询下有 {failure-rate during 2s-8s in round-robin} 的请求失败，最少连接下为 {failure-rate during 2s-8s in least-conn}，IP 哈希下为 {failure-rate during 2s-8s in ip-hash}。
  about: 三个实例中的一个立即拒绝一半的请求，而探针仍然正常。快速拒绝不会留下在途请求，所以统计连接数发现不了它。哈希策略看起来更好或更差，只是因为恰好分到该实例的客户端较少或较多。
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
  - { at: 2s, for: 6s, fail: inventory-2, share: 50% }
figures:
  - { figure: failure-rate, during: 2s-8s }
  - { figure: share, of: inventory-2, during: 2s-8s }
expect:
  - { figure: failure-rate, during: 0s-2s, max: 0% }
  - { figure: failure-rate, during: 2s-8s, min: 5%, max: 35% }
