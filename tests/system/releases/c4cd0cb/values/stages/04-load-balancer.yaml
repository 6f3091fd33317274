stage:
  number: 4
  name: load-balancer
  pressure: >-
    Each client needs the addresses of all instances, and has to find out which ones are available.
  change: >-
    nginx accepts all requests at one address, and distributes them over the three instances.
  gain: >-
    Clients need one address. When an instance crashes or restarts, a client sees at most one failed request.
  newProblem: >-
    All instances query the same PostgreSQL server, which is now the bottleneck.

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
  enabled: true

postgres:
  split: false
  orderShards: 1
  replicas: 0
  placement: apart

redis:
  enabled: false

store:
  replicas: 0
