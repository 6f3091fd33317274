# yaml-language-server: $schema=experiment.schema.json
question: What does a replica answer when it is cut off from the primary?
about: >-
  A partition separates one instance and one replica from the rest, where customers keep ordering. At the level
  eventual, that instance answers every read, with the old data of its replica. At the level strong, it gives no
  answer that could be old, and so none at all. That is the choice of the CAP theorem.
zh:
  question: CAP：与主库失联的副本会怎样回答读请求？
  about: 网络分区把一个实例和一个副本与其余进程隔开，顾客仍在另一侧下单。在 eventual 级别，该实例回答每个读请求，但用的是副本里的旧数据。在 strong 级别，它不给出任何可能过期的回答，因此完全不回答。这就是 CAP 定理所说的取舍。
shop: { stage: 5 }
load: { rate: 20, duration: 16s, warm-up: 2s, timeout: 2s, clients: 6, scenario: hot-sku }
variants:
  eventual: { load: { consistency: eventual } }
  strong: { load: { consistency: strong } }
timeline:
  - { at: 1s, partition: [replica, monolith-1] }
figures:
  - stale-reads
  - { figure: failure-rate, during: 6s-16s }
  - { figure: share, of: monolith-1, during: 6s-16s }
expect:
  - { figure: stale-reads, variant: eventual, min: 10% }
  - { figure: failure-rate, during: 6s-16s, variant: eventual, max: 0% }
  - { figure: stale-reads, variant: strong, max: 0% }
  - { figure: failure-rate, during: 6s-16s, variant: strong, min: 10% }
