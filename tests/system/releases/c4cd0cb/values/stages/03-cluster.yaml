stage:
  number: 3
  name: cluster
  pressure: >-
    One process uses one CPU core, and the shop is unavailable during each restart.
  change: >-
    Three stateless instances run, each at its own address. The client chooses one of them.
  gain: >-
    Three CPU cores serve requests. If an instance crashes, the other two remain available.
  newProblem: >-
    Each client needs all addresses, and has to find out which instances are available.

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
    replicas: 0
    database: inventory
  control-plane:
    replicas: 0
  database-failover:
    replicas: 0
  monolith:
    replicas: 3
    databasePoolSize: 8

transport: grpc

frontDoor:
  enabled: false

postgres:
  split: false
  orderShards: 1
  replicas: 0
  placement: apart

redis:
  enabled: false

store:
  replicas: 0
