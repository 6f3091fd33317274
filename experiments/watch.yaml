# yaml-language-server: $schema=experiment.schema.json
question: What does this command do to the customers?
answer: >-
  No confirmed order was lost, and money and stock add up. {failed-requests} of {requests} requests failed, and the
  longest time without a confirmed order was {outage (order)}.
about: >-
  Customers browse and order while your command runs. Afterwards each customer looks for the orders that the shop has
  confirmed, and the shop checks its money and stock. Failed requests and outages are reported, but do not fail the run.
zh:
  question: 这条命令对顾客有什么影响？
  answer: 已确认的订单没有丢失，资金和库存账目相符。{requests} 个请求中有 {failed-requests} 个失败，没有订单得到确认的最长时间为 {outage (order)}。
  about: 你的命令运行期间，顾客持续浏览和下单。之后每位顾客核对商店确认过的订单，商店再检查资金和库存。失败的请求和中断会写入报告，但不会使本次运行失败。
command: required
load: { rate: 20, warm-up: 2s, clients: 4, scenario: { order: 2, browse: 1, hot-sku: 1 } }
figures:
  - requests
  - failed-requests
  - outage
  - { figure: outage, scenario: order }
  - confirmed-orders
  - lost-orders
  - damaged-orders
expect:
  - { figure: lost-orders, max: 0 }
  - invariants: hold
