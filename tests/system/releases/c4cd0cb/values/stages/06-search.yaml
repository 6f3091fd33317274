stage:
  number: 6
  name: search
  pressure: >-
    Each search by a part of a name scans the whole product table, on the servers that also store orders.
  change: >-
    A search service keeps an index of all products in memory, and follows the changes in the database. It
    loads the products of a result page by primary key.
  gain: >-
    A search costs the database a few lookups by primary key, instead of a table scan.
  newProblem: >-
    The index lags behind the database, so that a search can miss a new product. The search service can also
    fail while the rest of the shop works.

services:
  order:
    replicas: 0
    database: orders
    databasePoolSize: 8
  inventory:
    replicas: 0
    database: inventory
  account:
    replicas: 0
    database: account
  coordinator:
    replicas: 0
  search:
    replicas: 1
    database: shop
  control-plane:
    replicas: 0
  database-failover:
    replicas: 1
  monolith:
    replicas: 3
    databasePoolSize: 8

transport: grpc

frontDoor:
  enabled: true

postgres:
  split: false
  orderShards: 1
  replicas: 2
  placement: apart

redis:
  enabled: false

store:
  replicas: 0
