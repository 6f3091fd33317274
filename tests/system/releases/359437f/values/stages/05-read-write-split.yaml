stage:
  number: 5
  name: read-write-split
  pressure: >-
    Three copies of the shop ask one database server, and most of what they ask are reads.
  change: >-
    The primary streams its log to two replicas. Each read says how fresh it has to be, and goes to a server that is
    fresh enough; a supervisor promotes a replica when the primary is gone.
  gain: >-
    Reads spread over three servers, and the loss of one is seconds without writes instead of the end of the shop.
  newProblem: >-
    A replica is behind, so a customer may not find what was just ordered, and a failover may lose what was confirmed.

services:
  order:
    replicas: 0
  inventory:
    replicas: 0
  account:
    replicas: 0
  coordinator:
    replicas: 0
  search:
    replicas: 0
  registry:
    replicas: 0
  supervisor:
    replicas: 1
  monolith:
    replicas: 3
    databasePoolSize: 8

postgres:
  replicas: 2

redis:
  enabled: false
