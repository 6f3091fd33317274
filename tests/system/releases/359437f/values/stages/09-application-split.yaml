stage:
  number: 9
  name: application-split
  pressure: >-
    One program holds orders, stock and accounts: three teams build, release and restart it together, and whoever needs
    more of one part runs more of all.
  change: >-
    Order, inventory and account become applications of their own. What was a call in one process is a request over REST,
    with a deadline, tried once more on another copy.
  gain: >-
    Each application is released, scaled and restarted by itself, and one that fails leaves the others' pages as they were.
  newProblem: >-
    A call between two parts of an order has a third outcome now: no answer. The order stays open, half done, and nobody
    finishes it; and which copies there are stands in a configuration that knows nothing of the dead.

transport: rest

# The data of stage 8: what order, inventory and account kept in databases of their own goes with them.
services:
  order:
    database: shop_order
    databasePoolSize: 6
  inventory:
    database: shop_inventory
  account:
    database: shop_account
  coordinator:
    replicas: 0
  search:
    database: shop_inventory
  registry:
    replicas: 0

postgres:
  orderShards: 2
