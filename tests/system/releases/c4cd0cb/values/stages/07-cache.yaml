stage:
  number: 7
  name: cache
  pressure: >-
    Most reads are for a few popular products. Each one queries the database, although the data rarely
    changes.
  change: >-
    Redis caches products, and also the ids that do not exist. Simultaneous misses for the same product cause
    one query.
  gain: >-
    Reads of popular products cause almost no database queries.
  newProblem: >-
    The cache can return stale data, and the shop has to work while Redis is full, slow or down.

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
  enabled: true

store:
  replicas: 0
