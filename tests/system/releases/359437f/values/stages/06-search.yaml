stage:
  number: 6
  name: search
  pressure: >-
    Whoever looks for a part of a name has the database read every product there is, on the same servers that take orders.
  change: >-
    A process of its own keeps an index of all products in memory and follows the database. It finds; what it shows of
    a page comes from the database by primary key.
  gain: >-
    No server of the database reads the whole assortment for a few words, however many search.
  newProblem: >-
    The index is a copy, and a copy is behind: a product that was just added may not be found yet. And lists have a
    process that can fail alone.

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

postgres:
  replicas: 2

redis:
  enabled: false
