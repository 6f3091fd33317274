# yaml-language-server: $schema=experiment.schema.json
question: What does a search cost the database?
answer: >-
  It reads {rows-read in stage 5} rows for each search, and only {rows-read in stage 6} with a search service.
about: >-
  Gain: the search service finds the products in its index, and the database reads one page of them. With its own
  trigram index, it must read every match to count and sort them. Cost: one more process, whose index follows the database with a delay.
zh:
  question: 一次搜索要让数据库付出多少？
  answer: 每次搜索要读取 {rows-read in stage 5} 行；有了搜索服务，只需读取 {rows-read in stage 6} 行。
  about: 收益：搜索服务在自己的索引里找到商品，数据库只需读取一页，而使用自己的三元组索引时，它必须读取每一条匹配的记录，才能计数和排序。代价：多了一个进程，它的索引滞后于数据库。
shop: { values: { catalogue: { products: 2000 } } }
load: { rate: 50, duration: 5s, warm-up: 2s, scenario: search }
variants:
  stage 5: { shop: { stage: 5 } }
  stage 6: { shop: { stage: 6 } }
rounds: 2
figures: [rows-read, processes]
expect:
  - { figure: success-rate, min: 100% }
  - { figure: rows-read, variant: stage 5, min: 150 }
  - { figure: rows-read, variant: stage 6, max: 80 }
