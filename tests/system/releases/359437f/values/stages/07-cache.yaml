stage:
  number: 7
  name: cache
  pressure: >-
    A few products are read again and again, and every read of them is a query, also when nothing has changed.
  change: >-
    Redis keeps products in front of the read path: also that a product does not exist, so that absent ones cannot be
    asked for past it, and one load at a time for each.
  gain: >-
    A product that many look at costs the database next to nothing.
  newProblem: >-
    There is a second truth. What is cached may be old, and Redis may be full, slow or gone.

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
    replicas: 1
    database: shop
  registry:
    replicas: 0
  supervisor:
    replicas: 1
  monolith:
    replicas: 3
    databasePoolSize: 8
