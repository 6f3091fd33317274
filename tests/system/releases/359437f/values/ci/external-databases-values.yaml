# A PostgreSQL server and a Redis that are another's.
services:
  supervisor: { replicas: 0 }
postgres:
  enabled: false
  replicas: 0
  external:
    host: postgres.example.internal
    port: 5432
redis:
  externalUrl: redis://redis.example.internal:6380
secrets:
  existingKeys: shop-keys
  existingDatabase: shop-database
