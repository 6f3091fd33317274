# PostgreSQL from the operator CloudNativePG, with the cluster of deploy/cloudnativepg/cluster.yaml.
services:
  database-failover: { replicas: 0 }
postgres:
  enabled: false
  replicas: 0
  external:
    host: shop-db-rw
    readHost: shop-db-ro
    tls: { mode: verify-full, caSecret: shop-db-ca }
    credentials:
      account: { secret: shop-db-account }
      inventory: { secret: shop-db-inventory }
      orders: { secret: shop-db-orders }
      coordinator: { secret: shop-db-coordinator }
