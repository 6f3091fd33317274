stage:
  number: 3
  name: cluster
  pressure: >-
    One process uses one core, and the shop is shut whenever it is replaced.
  change: >-
    Three copies run, each at an address of its own, and clients choose one. A copy keeps nothing that the others need.
  gain: >-
    Three cores instead of one, and two copies that go on when the third is gone.
  newProblem: >-
    Every client has to know all addresses and to guess which copy is alive and which one is idle.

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

frontDoor:
  enabled: false

postgres:
  replicas: 0

redis:
  enabled: false
