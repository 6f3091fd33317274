stage:
  number: 4
  name: load-balancer
  pressure: >-
    Every client has to know all copies of the shop and to guess which one is alive and which one is idle.
  change: >-
    nginx stands in front of three copies and passes each request to one of them over a connection it keeps.
  gain: >-
    One address; a copy can die or be replaced and clients see at most one failed call.
  newProblem: >-
    Every copy reads and writes the same single database, which is now the slowest part.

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
    replicas: 0
  monolith:
    replicas: 3
    databasePoolSize: 8

postgres:
  replicas: 0

redis:
  enabled: false
