# yaml-language-server: $schema=experiment.schema.json
question: Can customers read current products when the database server of the accounts dies?
answer: >-
  Only if the products have a cluster of their own. Right after the crash, {failure-rate hot-sku in separate} of the
  product reads failed there, against {failure-rate hot-sku in shared} with a shared cluster.
about: >-
  The primary that stores the accounts is killed. In the shared layout it stores everything, so nothing can be read at
  the level strong until a replica is promoted. Gain of a cluster for each database: the products have a primary of their
  own, and stay readable. Orders need the accounts, and stop in both layouts. Cost: more servers and more memory.
zh:
  question: 账户所在的数据库服务器宕机时，顾客还能读到最新的商品吗？
  answer: 只有商品有自己的集群时才能。宕机之后的那一刻，独立集群下有 {failure-rate hot-sku in separate} 的商品读取失败，共享集群下则是 {failure-rate hot-sku in shared}。
  about: 存放账户的主库被强制终止。在共享布局中它存放所有数据，因此在副本被提升之前，任何 strong 级别的读取都无法完成。每个数据库一个集群的收益：商品有自己的主库，仍然可以读取。订单需要账户，在两种布局中都会中断。代价：服务器更多，内存更多。
shop: { stage: 10 }
load:
  rate: 30
  duration: 10s
  warm-up: 3s
  timeout: 1s
  clients: 6
  consistency: strong
  scenario: { hot-sku: 4, order: 1 }
variants:
  shared: { shop: { values: { postgres: { layout: shared } } } }
  separate: { shop: { values: { postgres: { layout: separate } } } }
timeline:
  - { at: 2s, for: 6s, kill: account-primary }
figures:
  - { figure: failure-rate, scenario: hot-sku, during: 2200ms-3s }
  - { figure: outage, scenario: hot-sku }
  - { figure: outage, scenario: order }
  - processes
  - memory
expect:
  - { figure: failure-rate, scenario: hot-sku, during: 2200ms-3s, variant: shared, min: 80% }
  - { figure: failure-rate, scenario: hot-sku, during: 2200ms-3s, variant: separate, max: 5% }
  - { figure: lost-orders, max: 0 }
  - invariants: hold
