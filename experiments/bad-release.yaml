# yaml-language-server: $schema=experiment.schema.json
question: Do status codes and latency catch every bad release?
answer: >-
  No. They caught the failing and the slow version, but the wrong one confirmed {damaged-orders in wrong} orders
  without taking the money, and only the invariants showed it. A rollback stopped the damage, and only a repair undid it.
about: >-
  A new version starts as a canary, gets 10 % of the traffic once it is ready, and is rolled back at 10 s. One version
  answers with errors, and one is slow. The third answers quickly and successfully, but never commits its debits. The
  canary limits the damage to its share of the orders. A rollback replaces the code and leaves the data as it is, so
  those orders stay unpaid until `tristate transaction repair --all` charges them.
zh:
  question: 状态码和延迟能发现所有有问题的发布吗？
  answer: 不能。它们发现了报错的版本和缓慢的版本，但算错的版本确认了 {damaged-orders in wrong} 笔订单却没有扣款，只有不变量揭示了这一点。回滚止住了损失，只有修复才能挽回损失。
  about: 新版本作为金丝雀启动，就绪后承担 10% 的流量，并在第 10 秒回滚。一个版本返回错误，一个版本很慢。第三个版本响应又快又成功，却从不提交扣款。金丝雀把损失限制在它分到的那部分订单之内。回滚只替换代码，不改变数据，所以这些订单一直未付款，直到 `tristate transaction repair --all` 补扣款项。
load: { rate: 20, duration: 15s, warm-up: 3s, clients: 20, scenario: order }
variants:
  failing: { timeline: [{ at: 0s, release: failing }] }
  slow: { timeline: [{ at: 0s, release: slow }] }
  wrong: { timeline: [{ at: 0s, release: wrong }] }
  wrong and repaired: { timeline: [{ at: 0s, release: wrong }, { at: 13s, repair: all }] }
timeline:
  - { at: 10s, release: stable }
figures:
  - failed-requests
  - { figure: p95, during: 5s-10s }
  - damaged-orders
  - repaired-orders
expect:
  # Status codes and latency catch the first two versions, which leave the data intact.
  - { figure: failed-requests, variant: failing, min: 1 }
  - { figure: p95, during: 5s-10s, variant: slow, min: 500ms }
  - { invariants: hold, variant: [failing, slow] }
  # Only the invariants catch the third.
  - { figure: failed-requests, variant: wrong, max: 0 }
  - { figure: p95, during: 5s-10s, variant: wrong, max: 400ms }
  - { invariants: broken, variant: wrong }
  # The canary limits the damage. The rollback stops it, and does not undo it.
  - { figure: damaged-share, during: 5s-10s, variant: wrong, min: 1%, max: 20% }
  - { figure: damaged-share, during: 12s-15s, variant: wrong, max: 0% }
  - { figure: damaged-orders, variant: wrong, min: 1 }
  # The repair undoes it.
  - { figure: repaired-orders, variant: wrong and repaired, min: 1 }
  - { figure: damaged-orders, variant: wrong and repaired, max: 0 }
  - { invariants: hold, variant: wrong and repaired }
