# yaml-language-server: $schema=experiment.schema.json
question: Who finishes an order whose process has crashed?
answer: >-
  The coordinator. Without it, {half-done-orders in stage 9} orders stayed half done; with it,
  {half-done-orders in stage 10}.
about: >-
  A short lock holds orders at their payment, and in that moment every instance that takes orders is killed. No customer
  retries. Gain: the coordinator finishes each order from its log. Cost: more processes, and a log write in each order.
zh:
  question: 进程崩溃后，谁来完成它的订单？
  answer: 协调者。没有它时，{half-done-orders in stage 9} 笔订单停在半途；有它时为 {half-done-orders in stage 10} 笔。
  about: 一次短暂的锁让订单停在付款这一步，此时所有接单实例都被强制终止，而且没有顾客重试。收益：协调者依据日志完成每个订单。代价：进程更多，每个订单多一次日志写入。
load: { rate: 20, duration: 6s, warm-up: 2s, clients: 6, scenario: order }
variants:
  stage 9: { shop: { stage: 9 } }
  stage 10: { shop: { stage: 10 } }
rounds: 2
timeline:
  - { at: 2s, for: 1s, lock: account }
  - { at: 2.5s, kill: order-takers }
figures:
  - half-done-orders
  - { figure: p50, during: 0s-2s }
  - processes
  - memory
expect:
  - { figure: half-done-orders, variant: stage 9, min: 1 }
  - { invariants: broken, variant: stage 9 }
  - { figure: half-done-orders, variant: stage 10, max: 0 }
  - { invariants: hold, variant: stage 10 }
  - { figure: lost-orders, max: 0 }
