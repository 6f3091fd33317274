stage:
  number: 2
  name: database-apart
  pressure: >-
    The process and its database compete for CPU and memory. If the machine fails, both are down.
  change: >-
    PostgreSQL moves to a machine of its own. On a single computer, the same two processes run as in stage 1.
  gain: >-
    The process and the database can be sized, restarted and replaced separately.
  newProblem: >-
    One process serves all requests. It uses one CPU core, and the shop is unavailable during each restart.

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
    replicas: 1
    databasePoolSize: 16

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
