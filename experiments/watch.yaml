# yaml-language-server: $schema=experiment.schema.json
question: What does this command do to the customers?
answer: >-
  No confirmed order was lost, and no money or stock went astray. {failed-requests} of {requests} requests failed, and the
  longest time without a confirmed order was {outage (order)}.
about: >-
  Customers browse and order while your command runs, and until every version has handled enough orders, and every route
  has answered correctly. Then they compare their own records with the shop, and the shop checks its money and stock. An outage
  fails the run beyond 10 s or --max-outage, and so does a severely slower new version. Failed requests fail it only if
  they persist, or exceed --max-failed.
zh:
  question: 这条命令对顾客有什么影响？
  answer: 已确认的订单没有丢失，资金和库存没有出现新的差错。{requests} 个请求中有 {failed-requests} 个失败，没有订单得到确认的最长时间为 {outage (order)}。
  about: 你的命令运行期间，顾客持续浏览和下单，直到每个版本都处理了足够的订单，且每条路由都给出了正确的响应。之后顾客用自己的账目与商店核对，商店再检查资金和库存。中断超过 10 秒或 --max-outage，或者新版本严重变慢，都会使本次运行失败。失败的请求只有持续不止，或超过 --max-failed 时，才会使本次运行失败。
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
