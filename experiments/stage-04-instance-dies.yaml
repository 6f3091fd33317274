# yaml-language-server: $schema=experiment.schema.json
question: Does a load balancer hide the death of an instance?
answer: >-
  Yes. While the instance was down, {failure-rate in stage 4} of the requests failed behind nginx, against
  {failure-rate in stage 3} without it.
about: >-
  Gain: nginx sends the requests of the dead instance to the others, so only those in flight can fail. Cost: one more
  process, through which every request passes.
zh:
  question: 负载均衡器能掩盖一个实例的宕机吗？
  answer: 能。实例停止期间，有 nginx 时 {failure-rate in stage 4} 的请求失败，没有时为 {failure-rate in stage 3}。
  about: 收益：nginx 把宕机实例的请求转给其他实例，只有正在处理的请求可能失败。代价：多了一个进程，每个请求都要经过它。
load: { rate: 100, duration: 12s, clients: 6, scenario: { browse: 50, search: 5, hot-sku: 30, order: 15 } }
variants:
  stage 3: { shop: { stage: 3 } }
  stage 4: { shop: { stage: 4 } }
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
  - { figure: failure-rate, during: 6.5s-9s, variant: stage 3, min: 20% }
  - { figure: failure-rate, during: 6.5s-9s, variant: stage 4, max: 1% }
  - { figure: processes, variant: stage 4, above: stage 3 }
