# yaml-language-server: $schema=experiment.schema.json
question: Does an instance that joins late get any gRPC calls?
answer: >-
  Not if callers keep their connection: the late instance got {message-share in pinned} of the messages. When callers
  chose an instance for each call, it got {message-share in round-robin}.
about: >-
  A Kubernetes Service balances connections, and gRPC sends all calls over one long connection. So a caller stays with the
  pod that it found first, and a further pod gets nothing. The strategy pinned does the same. Here inventory-2 is out of
  service for the first three seconds. The fix: the caller knows all instances, and chooses one for each call. The plot
  of the responses shows only the order service, which nginx balances in both variants.
zh:
  question: 后加入的实例能收到 gRPC 调用吗？
  answer: 调用方固定使用一条连接时不能：后加入的实例只收到 {message-share in pinned} 的消息。调用方为每次调用单独选择实例时，它收到 {message-share in round-robin}。
  about: Kubernetes 的 Service 按连接做负载均衡，而 gRPC 把所有调用都放在一条长连接上。因此调用方一直使用最先连上的 Pod，新增的 Pod 收不到任何调用。pinned 策略的行为与此相同。这里 inventory-2 在前三秒不接收流量。解决办法：调用方掌握所有实例，并为每次调用单独选择。响应图只显示订单服务，两个变体中它都由 nginx 做负载均衡。
load: { rate: 20, duration: 10s, warm-up: 1s, clients: 4, scenario: order }
variants:
  pinned: { balance: { grpc: pinned } }
  round-robin: { balance: { grpc: round-robin } }
timeline:
  - { at: 0s, for: 3s, drain: inventory-2 }
# The span begins after the instance has joined, and after its slow start.
figures:
  - { figure: message-share, of: inventory-2, during: 6s-10s }
expect:
  - { figure: message-share, of: inventory-2, during: 6s-10s, variant: pinned, max: 3% }
  - { figure: message-share, of: inventory-2, during: 6s-10s, variant: round-robin, min: 25% }
  - invariants: hold
