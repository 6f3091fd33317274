# PostgreSQL and Redis of a cloud, which require encryption. The Secrets have the certificate of the cloud's authority.
services:
  database-failover: { replicas: 0 }
postgres:
  enabled: false
  replicas: 0
  external:
    host: shop.postgres.example.com
    readHost: shop-read.postgres.example.com
    tls: { mode: verify-full, caSecret: database-ca }
redis:
  externalUrl: rediss://shop.redis.example.com:6380
  caSecret: redis-ca
secrets:
  existingKeys: shop-keys
  keyLayout: separate
  existingDatabase: shop-database
  existingRedis: shop-redis
