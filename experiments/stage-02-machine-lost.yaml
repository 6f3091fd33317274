# yaml-language-server: $schema=experiment.schema.json
question: Does the database survive the loss of the application server?
answer: >-
  It survives the loss of the application's process, and no confirmed order was lost. But the shop was
  down meanwhile: {failure-rate in stage 1} of the requests failed at stage 1, and {failure-rate in stage 2} at stage 2.
about: >-
  One computer cannot lose only one of two machines: stages 1 and 2 run the same two processes on it, and this experiment
  finds no difference. While their only instance is down, every request fails. The gain of stage 2 in capacity shows
  in the experiment stage-capacity, which gives each machine its own CPU time.
zh:
  question: 应用服务器宕机时，数据库能幸免吗？
  answer: 应用进程终止后数据库安然无恙，已确认的订单一笔未丢。但商店在此期间停机：阶段 1 有 {failure-rate in stage 1} 的请求失败，阶段 2 为 {failure-rate in stage 2}。
  about: 一台电脑无法只失去两台机器中的一台：阶段 1 和阶段 2 在上面运行的是同样的两个进程，所以本实验测不出差别。唯一的实例停止期间，所有请求都会失败。阶段 2 在容量上的收益见容量实验，它给每台机器单独的 CPU 时间。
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
