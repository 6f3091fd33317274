# yaml-language-server: $schema=experiment.schema.json
question: Is an instance dead when its heartbeats stop?
answer: >-
  No, but the control plane cannot tell. With one broken link, a healthy instance was evicted, and its share of the
  requests fell from {share during 0s-2s in one link breaks} to {share during 7s-10s in one link breaks}. With all
  links broken, it kept {share during 7s-10s in all links break}.
about: >-
  Only the link between a healthy instance and the control plane breaks. The control plane cannot tell this from a
  crash, and evicts the instance, although it serves every request that it gets. If the links of all instances break,
  the control plane distrusts its own view, and sends requests to all of them. It may notice one silence before the
  other, so one instance can be without requests for a moment.
zh:
  question: 心跳中断，实例就一定宕机了吗？
  answer: 不一定，但控制平面分辨不出。一条链路中断时，健康的实例被摘除，它的请求占比从 {share during 0s-2s in one link breaks} 降到 {share during 7s-10s in one link breaks}。所有链路都中断时，它仍保有 {share during 7s-10s in all links break}。
  about: 只有一个健康实例与控制平面之间的链路中断。控制平面无法把这种情况与宕机区分开，于是摘除该实例，尽管它能正常处理收到的每个请求。如果所有实例的链路都中断，控制平面就不再相信自己的判断，把请求发给所有实例。它可能先发现其中一个失联，所以某个实例可能短暂地收不到请求。
shop: { stage: 10 }
load: { rate: 40, duration: 12s, warm-up: 3s, clients: 6, scenario: hot-sku }
variants:
  one link breaks: { timeline: [{ at: 2s, for: 8s, cut: inventory-2, from: control-plane }] }
  all links break: { timeline: [{ at: 2s, for: 8s, cut: inventory, from: control-plane }] }
figures:
  - { figure: share, of: inventory-2, during: 0s-2s }
  - { figure: share, of: inventory-2, during: 7s-10s }
  - failed-requests
expect:
  - { figure: share, of: inventory-2, during: 7s-10s, variant: one link breaks, max: 0% }
  - { figure: share, of: inventory-2, during: 7s-10s, variant: all links break, min: 20% }
  - { figure: failed-requests, max: 0 }
