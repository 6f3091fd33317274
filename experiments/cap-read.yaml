# yaml-language-server: $schema=experiment.schema.json
question: What does a replica answer when it is cut off from the primary?
answer: >-
  Old data, or an error. At the level eventual, the cut-off instance kept answering, and {stale-reads in eventual} of
  the whole shop's reads of a new order were stale. At the level strong no read was stale, but that instance refused
  {failure-rate of monolith-1 in strong} of its reads.
about: >-
  A partition separates one instance and one replica from the rest, where customers keep ordering. At the level
  eventual, that instance, monolith-1, answers its reads with the old data of its replica. At the level strong, it
  refuses them with an error. That is the choice of the CAP theorem. The other two instances keep answering, so only a
  part of all reads fails. The stale reads count all three instances, and a read right after its order can miss it on
  a healthy replica too.
zh:
  question: CAP：与主库失联的副本会怎样回答读请求？
  answer: 要么是旧数据，要么是错误。在 eventual 级别，失联的实例继续回答，整个商店对新订单的读取有 {stale-reads in eventual} 是过期的。在 strong 级别没有过期读，但该实例拒绝了 {failure-rate of monolith-1 in strong} 的读请求。
  about: 网络分区把一个实例和一个副本与其余进程隔开，顾客仍在另一侧下单。在 eventual 级别，该实例（monolith-1）用副本里的旧数据回答读请求。在 strong 级别，它以错误拒绝这些请求。这就是 CAP 定理所说的取舍。另外两个实例照常回答，所以只有一部分读请求失败。过期读统计的是全部三个实例；下单后立即读取，在健康的副本上也可能读不到。
shop: { stage: 5 }
load: { rate: 20, duration: 16s, warm-up: 2s, timeout: 2s, clients: 6, scenario: hot-sku }
variants:
  eventual: { load: { consistency: eventual } }
  strong: { load: { consistency: strong } }
timeline:
  - { at: 1s, partition: [replica, monolith-1] }
figures:
  - stale-reads
  - { figure: failure-rate, of: monolith-1, during: 6s-16s }
  - { figure: failure-rate, during: 6s-16s }
expect:
  - { figure: stale-reads, variant: eventual, min: 10% }
  - { figure: failure-rate, during: 6s-16s, variant: eventual, max: 0% }
  - { figure: stale-reads, variant: strong, max: 0% }
  - { figure: failure-rate, during: 6s-16s, variant: strong, min: 10% }
  - { figure: failure-rate, of: monolith-1, during: 6s-16s, variant: strong, min: 90% }
