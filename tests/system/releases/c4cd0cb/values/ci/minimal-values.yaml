# Smallest shop with separate services: one instance of each, one PostgreSQL server, no search, no cache, no store.
services:
  order: { replicas: 1 }
  inventory: { replicas: 1 }
  account: { replicas: 1 }
  coordinator: { replicas: 1 }
  search: { replicas: 0 }
  database-failover: { replicas: 0 }
postgres:
  replicas: 0
redis:
  enabled: false
store:
  replicas: 0
networkPolicy:
  enabled: false
