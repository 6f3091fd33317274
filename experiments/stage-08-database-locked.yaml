# yaml-language-server: $schema=experiment.schema.json
question: Can customers browse while the database of the accounts is locked?
answer: >-
  Yes, once the products have their own database: {failure-rate in stage 8} of the product reads failed, against
  {failure-rate in stage 7}. But {half-done-orders in stage 8} orders stayed half done.
about: >-
  A restore or a long migration locks every table of the database that holds the accounts. Gain: the products have a
  database of their own, and stay readable. Cost: an order is no longer one transaction, so it can take its stock, and
  then stay half done.
zh:
  question: 账户所在的数据库被锁住时，顾客还能浏览商品吗？
  answer: 商品有了自己的数据库就能：失败的商品读取从 {failure-rate in stage 7} 降到 {failure-rate in stage 8}。但有 {half-done-orders in stage 8} 笔订单停在半途。
  about: 一次恢复或耗时的迁移锁住了账户所在数据库的所有表。收益：商品有自己的数据库，仍然可以读取。代价：订单不再是一个事务，可能扣了库存之后停在半途。
load: { rate: 50, duration: 8s, warm-up: 2s, timeout: 1s, clients: 6, scenario: { browse: 9, order: 1 } }
variants:
  stage 7: { shop: { stage: 7 } }
  stage 8: { shop: { stage: 8 } }
rounds: 2
timeline:
  - { at: 1s, for: 5s, lock: account }
figures:
  - { figure: failure-rate, scenario: browse, during: 2s-5s }
  - half-done-orders
expect:
  - { figure: failure-rate, scenario: browse, during: 2s-5s, variant: stage 7, min: 60% }
  - { figure: failure-rate, scenario: browse, during: 2s-5s, variant: stage 8, max: 5% }
  - { figure: half-done-orders, variant: stage 7, max: 0 }
  - { figure: half-done-orders, variant: stage 8, min: 1 }
