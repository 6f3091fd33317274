# yaml-language-server: $schema=experiment.schema.json
question: Does a retry after a timeout charge the customer twice?
answer: >-
  Only with a new idempotency key: {double-charges in new key} purchases were charged more than once, against
  {double-charges in same key} with the same key.
about: >-
  While the database stops, orders time out, but the shop still completes them later. A retry with the same idempotency
  key finds its order. A retry with a new key is a second order. The invariants hold in both cases, since every charge
  has its order: only the customer knows that one purchase was meant.
zh:
  question: 超时后的重试会向顾客重复扣款吗？
  answer: 只有换了幂等键才会：有 {double-charges in new key} 次购买被重复扣款，而使用同一个键时为 {double-charges in same key} 次。
  about: 数据库暂停期间订单超时，但商店之后仍会完成它们。使用同一个幂等键的重试会找到原来的订单，使用新键的重试则是第二笔订单。两种情况下不变量都成立，因为每笔扣款都有对应的订单：只有顾客知道自己只想买一次。
shop: { stage: 1 }
load: { rate: 10, duration: 6s, warm-up: 1s, scenario: order, timeout: 1s }
variants:
  same key: { load: { retry: { attempts: 5, backoff: 200ms } } }
  new key: { load: { retry: { attempts: 5, backoff: 200ms, key: new } } }
timeline:
  - { at: 1s, for: 3s, pause: primary }
figures: [double-charges]
expect:
  - { figure: double-charges, variant: same key, max: 0 }
  - { figure: double-charges, variant: new key, min: 1 }
  - invariants: hold
