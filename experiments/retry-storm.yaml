# yaml-language-server: $schema=experiment.schema.json
question: Do retries keep the shop down after the database is back?
answer: >-
  Yes. Nine seconds after the database was back, {success-rate during 15s-22s in eager} of the eager clients'
  orders succeeded, against {success-rate during 15s-22s in budget} with a retry budget and
  {success-rate during 15s-22s in shedding} with load shedding.
about: >-
  The database stops for three seconds, at less than half of the shop's capacity. Eager clients then send up to ten times
  the load, nearly all attempts time out or fail, and the outage feeds itself. A budget for retries ends it from
  the side of the clients, and load shedding from the side of the shop.
zh:
  question: 数据库恢复之后，重试会让商店继续瘫痪吗？
  answer: 会。数据库恢复九秒之后，急切的客户端有 {success-rate during 15s-22s in eager} 的订单成功；有重试预算时为 {success-rate during 15s-22s in budget}，有过载保护时为 {success-rate during 15s-22s in shedding}。
  about: 负载不到容量的一半时，数据库暂停三秒。急切的客户端随即发出最多十倍的负载，几乎每次尝试都超时或失败，故障便自我维持下去。重试预算从客户端一侧结束它，过载保护则从商店一侧结束它。
# Behind nginx, since an instance alone cannot reject the connections that wait to be accepted.
shop: { stage: 4, values: { overload: { enabled: false } } }
load: { rate: 40%, duration: 25s, scenario: order, timeout: 1s }
variants:
  eager: { load: { retry: { attempts: 10 } } }
  budget: { load: { retry: { attempts: 10, backoff: 200ms, budget: 10% } } }
  shedding: { load: { retry: { attempts: 10 } }, shop: { values: { overload: { enabled: true } } } }
timeline:
  - { at: 3s, for: 3s, pause: primary }
figures: [recovery-time, amplification]
expect:
  - { figure: recovery-time, variant: eager, min: 15s }
  - { figure: success-rate, during: 15s-22s, variant: eager, max: 20% }
  - { figure: success-rate, during: 15s-22s, variant: [budget, shedding], min: 90% }
  - { figure: amplification, variant: budget, max: 1.2 }
  - { figure: double-charges, max: 0 }
  - invariants: hold
