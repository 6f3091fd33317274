stage:
  number: 9
  name: application-split
  pressure: >-
    Orders, stock and accounts are one program. Three teams release it together, and no part can be scaled
    alone.
  change: >-
    Order, inventory and account become separate applications. They call each other over REST, with a deadline
    and one retry on another instance.
  gain: >-
    Each application is released, scaled and restarted separately. If one fails, the others stay available.
  newProblem: >-
    A call can time out, and its outcome is then unknown. The order stays pending until the customer retries.
    Crashed instances stay in the list of addresses.

# The data of stage 8: what order, inventory and account kept in databases of their own goes with them.
services:
  order:
    replicas: 2
    database: shop_order
    databasePoolSize: 6
  inventory:
    replicas: 2
    database: shop_inventory
  account:
    replicas: 2
    database: shop_account
  coordinator:
    replicas: 0
  search:
    replicas: 1
    database: shop_inventory
  control-plane:
    replicas: 0
  database-failover:
    replicas: 1
  monolith:
    replicas: 0
    databasePoolSize: 16

transport: rest

frontDoor:
  enabled: true

postgres:
  split: false
  orderShards: 2
  replicas: 2
  placement: apart

redis:
  enabled: true

store:
  replicas: 0
