# yaml-language-server: $schema=experiment.schema.json
question: Is an instance dead when its heartbeats stop?
about: >-
  Only the link between a healthy instance and the control plane breaks. The control plane cannot tell this from a
  crash, and evicts the instance, although it serves every request that it gets. If the links of all instances break,
  the control plane distrusts its own view, and evicts none.
zh:
  question: 心跳中断，实例就一定宕机了吗？
  about: 只有一个健康实例与控制平面之间的链路中断。控制平面无法把这种情况与宕机区分开，于是摘除该实例，尽管它能正常处理收到的每个请求。如果所有实例的链路都中断，控制平面就不再相信自己的判断，一个也不摘除。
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
