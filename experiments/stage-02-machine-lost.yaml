# yaml-language-server: $schema=experiment.schema.json
question: Does the database survive the loss of the application server?
about: >-
  One computer cannot show this gain: stages 1 and 2 run the same two processes on it, and this experiment finds no
  difference. With two machines, a busy or lost application no longer takes the database with it. What both stages
  share is visible: while their only instance is down, every request fails.
zh:
  question: 应用服务器宕机时，数据库能幸免吗？
  about: 一台电脑无法展示这项收益：阶段 1 和阶段 2 在上面运行的是同样的两个进程，所以本实验测不出差别。有两台机器时，应用繁忙或宕机不再连累数据库。能看到的是两个阶段的共同点：唯一的实例停止期间，所有请求都会失败。
load: { rate: 100, duration: 8s, clients: 6, scenario: { browse: 50, search: 5, hot-sku: 30, order: 15 } }
variants:
  stage 1: { shop: { stage: 1 } }
  stage 2: { shop: { stage: 2 } }
rounds: 2
timeline:
  - { at: 2s, for: 3s, kill: order-taker }
figures:
  - { figure: failure-rate, during: 2.5s-5s }
  - processes
expect:
  - invariants: hold
  - { figure: lost-orders, max: 0 }
  - { figure: failure-rate, during: 2.5s-5s, min: 100% }
