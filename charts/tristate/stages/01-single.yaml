stage:
  number: 1
  name: single
  pressure: >-
    A new shop goes live, and its load is unknown.
  change: >-
    One process serves the whole shop. Its PostgreSQL database runs on the same machine.
  gain: >-
    An order is one local transaction: it commits completely, or has no effect.
  newProblem: >-
    The process and its database compete for CPU and memory. If the machine fails, both are down.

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
  placement: beside

redis:
  enabled: false

store:
  replicas: 0
