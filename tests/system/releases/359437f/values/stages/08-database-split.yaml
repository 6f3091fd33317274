stage:
  number: 8
  name: database-split
  pressure: >-
    Accounts, products and orders grow in one database: they are backed up, migrated and slowed down together, and a table
    of orders that only grows cannot be given a second home.
  change: >-
    Each context keeps its data in a database of its own, and orders are in two shards, by account. No transaction spans
    them: an order is one local transaction after the other, and a refusal is undone.
  gain: >-
    Each database can be migrated, restored and moved without the others, and more orders are met with more shards.
  newProblem: >-
    A process that dies between two of the transactions leaves goods taken for an order that nobody finishes, until its
    customer asks again.

services:
  order:
    replicas: 0
    database: shop_order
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
  registry:
    replicas: 0
  supervisor:
    replicas: 1
  monolith:
    replicas: 3
    databasePoolSize: 6

postgres:
  split: true
  orderShards: 2
