# yaml-language-server: $schema=experiment.schema.json
question: Which stage serves more customers, and what stops it?
about: >-
  Each machine of a stage gets a fifth of a core, so a stage with more machines has more CPU time, as it would in a data
  centre. All stages get the load tester's default mix, with 10 % orders, and a catalogue of 2,000 products. The report
  names the machine that limits each stage. `tristate evolution` measures this for all ten stages.
zh:
  question: 哪个阶段能服务更多顾客，瓶颈又在哪里？
  about: 每台机器分到五分之一个核，因此机器更多的阶段拥有更多 CPU 时间，就像在数据中心里一样。所有阶段都使用压测工具的默认请求组合（10% 是订单）和 2,000 件商品。报告会指出限制每个阶段的机器。`tristate evolution` 会测量全部十个阶段。
shop: { values: { machines: { cpu: 0.2 }, catalogue: { products: 2000 } } }
# The default scenarios. The number of clients is a multiple of the three instances from which they choose at stage 3.
load: { rate: 20, duration: 3s, clients: 18 }
variants:
  stage 1: { shop: { stage: 1 } }
  stage 2: { shop: { stage: 2 } }
  stage 5: { shop: { stage: 5 } }
figures: [capacity]
expect:
  - invariants: hold
  - { figure: lost-orders, max: 0 }
