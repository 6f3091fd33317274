# yaml-language-server: $schema=experiment.schema.json
question: How much traffic does an instance get right after its start?
answer: >-
  Its full share at once, {share during 5s-8s in at once} of the requests. With slow start it got
  {share during 5s-8s in slow start} at first, and {share during 20s-24s in slow start} in the end.
about: >-
  One of two instances is killed, and starts again. A new process is slow: its code is not optimised yet, and its pools
  are empty. With slow start it gets a quarter of its weight, then half, and only then all of it. The price: the other
  instance carries more for that time.
zh:
  question: 实例刚启动时会收到多少流量？
  answer: 立刻就是全部份额，即 {share during 5s-8s in at once} 的请求。开启慢启动后，它起初收到 {share during 5s-8s in slow start}，最后收到 {share during 20s-24s in slow start}。
  about: 两个实例中的一个被强制终止，随后重新启动。新进程比较慢：代码尚未优化，连接池也是空的。开启慢启动后，它先获得四分之一的权重，然后是一半，最后才是全部。代价：在这段时间里，另一个实例要承担更多流量。
load: { rate: 150, duration: 24s, warm-up: 3s, scenario: hot-sku }
variants:
  at once: { shop: { values: { heartbeat: { slowStartMs: 0 } } } }
  slow start: { shop: { values: { heartbeat: { slowStartMs: 14000 } } } }
timeline:
  - { at: 1s, kill: inventory-2 }
figures:
  - { figure: share, of: inventory-2, during: 5s-8s }
  - { figure: share, of: inventory-2, during: 20s-24s }
  - { figure: p99, during: 2s-8s }
expect:
  - { figure: share, of: inventory-2, during: 5s-8s, variant: at once, min: 40% }
  - { figure: share, of: inventory-2, during: 5s-8s, variant: slow start, min: 10%, max: 25% }
  - { figure: share, of: inventory-2, during: 20s-24s, min: 40% }
