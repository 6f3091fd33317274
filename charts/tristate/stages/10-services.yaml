stage:
  number: 10
  name: services
  pressure: >-
    After a timeout an order can stay half done. Each application has a fixed list of addresses, which
    includes crashed instances.
  change: >-
    The services call each other over gRPC. A control plane detects unavailable instances. A coordinator logs
    one decision for each order, and every service carries it out.
  gain: >-
    An order across three databases has one outcome, even if a process crashes midway. Each instance can be
    replaced without downtime.
  newProblem: >-
    Every order depends on the coordinator, and waits while its standby takes over. There are more processes
    to operate than at any other stage.

services:
  order:
    replicas: 2
    database: orders
    databasePoolSize: 8
  inventory:
    replicas: 2
    database: inventory
  account:
    replicas: 2
    database: account
  coordinator:
    replicas: 2
  search:
    replicas: 1
    database: inventory
  control-plane:
    replicas: 1
  database-failover:
    replicas: 2
  monolith:
    replicas: 0
    databasePoolSize: 16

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
  replicas: 3
