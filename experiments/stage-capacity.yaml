# yaml-language-server: $schema=experiment.schema.json
question: Which stage serves more browsing customers, and what stops it?
answer: >-
  The capacity was {capacity in stage 1} on one machine, {capacity in stage 4} with five instances behind nginx,
  {capacity in stage 5} with replicas, {capacity in stage 7} with search and cache, and {capacity in stage 10} at
  stage 10. The notes under the figures name what stops each stage.
about: >-
  Each instance and each server behind nginx gets a tenth of a core, so a stage with more machines has more CPU time, as it
  would in a data centre. Customers list, search and read 2,000 products. The report names the machine that limits each stage.
  The searches lie minutes apart, so equal shops can differ by a factor of two. `npm run bench -- step` is more exact.
zh:
  question: 哪个阶段能服务更多浏览的顾客，瓶颈又在哪里？
  answer: 一台机器的容量是 {capacity in stage 1}，nginx 之后的五个实例是 {capacity in stage 4}，加上副本是 {capacity in stage 5}，再加上搜索服务和缓存是 {capacity in stage 7}，阶段 10 是 {capacity in stage 10}。各阶段的瓶颈列在指标下方。
  about: nginx 之后的每个实例和每台服务器都分到十分之一个核，因此机器更多的阶段拥有更多 CPU 时间，就像在数据中心里一样。顾客浏览、搜索和查看 2,000 件商品。报告会指出限制每个阶段的机器。各次查找相隔数分钟，所以相同的商店也可能相差一倍。`npm run bench -- step` 更精确。
shop: { values: { machines: { cpu: 0.1, overrides: { nginx: 0.4 } }, catalogue: { products: 2000 } } }
# The number of clients is a multiple of the five instances from which they choose at stage 3.
load:
  { rate: 20, duration: 3s, clients: 30, scenario: { browse: 45, search: 15, hot-sku: 35, absent-sku: 5 } }
# Five instances fill the one database of stage 3. No later stage adds any to the monolith.
variants:
  stage 1: { shop: { stage: 1 } }
  stage 2: { shop: { stage: 2 } }
  stage 3: { shop: { stage: 3, values: &balanced { services: { monolith: { replicas: 5 } } } } }
  stage 4: { shop: { stage: 4, values: *balanced } }
  stage 5: { shop: { stage: 5, values: *balanced } }
  stage 6:
    {
      shop:
        { stage: 6, values: { services: &searching { monolith: { replicas: 5 }, search: { replicas: 3 } } } },
    }
  stage 7: { shop: { stage: 7, values: { services: *searching } } }
  stage 8: { shop: { stage: 8, values: { services: *searching, postgres: { layout: separate } } } }
  stage 9:
    {
      shop:
        {
          stage: 9,
          values:
            &split {
              services: { order: { replicas: 4 }, search: { replicas: 3 } },
              postgres: { layout: separate },
            },
        },
    }
  stage 10: { shop: { stage: 10, values: *split } }
figures: [capacity]
expect:
  - invariants: hold
