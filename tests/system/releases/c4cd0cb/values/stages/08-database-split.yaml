stage:
  number: 8
  name: database-split
  pressure: >-
    Accounts, products and orders share one database. They can only be migrated, restored and scaled together.
  change: >-
    Accounts and products get a database each. Orders are sharded by account over two databases. An order is
    now a sequence of local transactions.
  gain: >-
    Each database can be migrated, restored and moved separately. More shards store more orders.
  newProblem: >-
    If a process crashes between two of the transactions, stock stays reserved and the order stays pending
    until the customer retries.

services:
  order:
    replicas: 0
    database: shop_order
    databasePoolSize: 8
  inventory:
    replicas: 0
    database: shop_inventory
  account:
    replicas: 0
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
    replicas: 3
    databasePoolSize: 6

transport: grpc

frontDoor:
  enabled: true

postgres:
  split: true
  orderShards: 2
  replicas: 2
  placement: apart

redis:
  enabled: true

store:
  replicas: 0
