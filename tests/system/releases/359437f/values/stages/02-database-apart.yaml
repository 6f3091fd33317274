stage:
  number: 2
  name: database-apart
  pressure: >-
    The process and its database take memory and processor time from each other, and one machine that stops takes both.
  change: >-
    The database moves to a machine of its own. On one laptop, where there is no other machine, the same two processes run.
  gain: >-
    Each can be sized, stopped and replaced without the other, and the shop's data outlives the shop's machine.
  newProblem: >-
    There is still one process: what it cannot answer nobody can, and while it is replaced the shop is shut.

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

redis:
  enabled: false
