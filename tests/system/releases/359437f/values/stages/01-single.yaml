stage:
  number: 1
  name: single
  pressure: >-
    A shop has to open. Nobody knows yet whether anyone will buy.
  change: >-
    One process and one database beside it. An order is one local transaction.
  gain: >-
    Nothing to coordinate: an order happens or it does not, and the database alone sees to it.
  newProblem: >-
    The process shares the machine with its database, and when either stops, the shop is shut.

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
    replicas: 1

frontDoor:
  enabled: false

postgres:
  replicas: 0
  placement: beside

redis:
  enabled: false
