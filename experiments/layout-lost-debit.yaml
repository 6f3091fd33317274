# yaml-language-server: $schema=experiment.schema.json
question: What does a failover lose when each database has its own cluster?
answer: >-
  The debits: {damaged-orders in separate} orders stayed confirmed but unpaid, so the money no longer adds up.
  A shared cluster lost {lost-orders in shared} whole orders instead. With flush, the default, nothing was lost.
about: >-
  The first two variants switch off the wait for a replica (synchronous: none).
  The replicas of the accounts are down for a moment, and then their primary dies. One shared cluster loses whole orders,
  so its money still adds up. A cluster of its own loses the debits, while the orders stay confirmed: no commit protocol
  survives a participant that forgets. The fix is the default, flush. Its cost: orders wait until a server
  with all confirmed writes is back. In a shop of your own, `tristate transaction repair --all` mends such a loss.
zh:
  question: 每个数据库都有自己的集群时，故障转移会丢失什么？
  answer: 丢失的是扣款：{damaged-orders in separate} 笔订单仍是已确认状态却没有付款，账目不再平衡。共享集群丢失的则是 {lost-orders in shared} 笔完整的订单。使用默认的 flush 时没有任何丢失。
  about: 前两个变体关闭了对副本的等待（synchronous 为 none）。账户的副本短暂停机，随后其主库宕机。共享集群丢失的是完整的订单，账目仍然平衡。独立集群丢失的是扣款，而订单仍是已确认状态：任何提交协议都无法应对会遗忘的参与者。解决办法就是默认的 flush。代价：订单要等到拥有全部已确认写入的服务器恢复。在你自己的商店里，`tristate transaction repair --all` 可以修复这类损失。
load: { rate: 10, duration: 14s, warm-up: 3s, timeout: 3s, clients: 6, scenario: order }
variants:
  shared: { shop: { values: { postgres: { layout: shared, synchronous: none } } } }
  separate: { shop: { values: { postgres: { layout: separate, synchronous: none } } } }
  separate with flush: { shop: { values: { postgres: { layout: separate } } } }
timeline:
  - { at: 1s, for: 3s, kill: account-replicas }
  - { at: 3s, for: 6s, kill: account-primary }
figures:
  - damaged-orders
  - lost-orders
  - { figure: confirmed-orders, during: 1500ms-2500ms }
  - outage
expect:
  - { figure: lost-orders, variant: shared, min: 1 }
  - { invariants: hold, variant: shared }
  - { invariants: broken, variant: separate }
  - { figure: damaged-orders, variant: separate, min: 1 }
  - { figure: lost-orders, variant: separate with flush, max: 0 }
  - { invariants: hold, variant: separate with flush }
