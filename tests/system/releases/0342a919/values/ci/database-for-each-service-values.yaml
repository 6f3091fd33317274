# A managed PostgreSQL server for each service. The coordinator's log has no entry, and is at `host`.
services:
  database-failover: { replicas: 0 }
postgres:
  enabled: false
  replicas: 0
  external:
    host: shop.postgres.example.com
    databases:
      account: { host: account.postgres.example.com }
      inventory: { host: inventory.postgres.example.com, readHost: inventory-read.postgres.example.com }
      orders: { host: orders.postgres.example.com, port: 6432 }
    tls: { mode: verify-full, caSecret: database-ca }
secrets:
  existingDatabase: shop-database
