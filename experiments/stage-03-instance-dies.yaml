# yaml-language-server: $schema=experiment.schema.json
question: Do three instances help when one of them dies?
answer: >-
  Partly. While one instance was down, {failure-rate in stage 3} of the requests failed instead of
  {failure-rate in stage 2}. The shop's memory grew from {memory in stage 2} to {memory in stage 3}.
about: >-
  Gain: only the clients of the dead instance fail, instead of all. Cost: the memory of two more instances, and
  each client has to choose an address.
zh:
  question: 一个实例宕机时，三个实例有帮助吗？
  answer: 有一部分帮助。一个实例停止期间，失败的请求从 {failure-rate in stage 2} 降到 {failure-rate in stage 3}。商店的内存从 {memory in stage 2} 增加到 {memory in stage 3}。
  about: 收益：只有连到宕机实例的客户端会失败，而不是全部。代价：多出两个实例的内存，而且每个客户端都得自己选择地址。
load: { rate: 100, duration: 12s, clients: 6, scenario: { browse: 50, search: 5, hot-sku: 30, order: 15 } }
variants:
  stage 2: { shop: { stage: 2 } }
  stage 3: { shop: { stage: 3 } }
rounds: 2
timeline:
  - { at: 6s, for: 3s, kill: order-taker }
figures:
  - { figure: failure-rate, during: 6.5s-9s }
  - { figure: p50, scenario: order, during: 0s-6s }
  - memory
  - processes
  - failed-requests
expect:
  - invariants: hold
  - { figure: lost-orders, max: 0 }
  - { figure: failure-rate, during: 6.5s-9s, variant: stage 2, min: 100% }
  - { figure: failure-rate, during: 6.5s-9s, variant: stage 3, min: 20%, max: 50% }
  - { figure: memory, variant: stage 3, above: stage 2 }
