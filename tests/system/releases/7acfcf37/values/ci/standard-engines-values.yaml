# PostgreSQL under Patroni, Redis under Sentinel, and etcd. The shop starts no server, no database failover and no store.
# Replace the addresses. docs/standard-engines.md has the settings of the engines.
services:
  database-failover: { replicas: 0 }
postgres:
  enabled: false
  replicas: 0
  # HAProxy's addresses of the leader and of the replicas. With an empty readHost, all reads go to the leader.
  external: { host: haproxy.example, port: 5000, readHost: haproxy.example, readPort: 5001 }
redis:
  # The master name of the Sentinels, with the port of the Redis servers.
  externalUrl: redis://shop:6379
  sentinels: [sentinel-1.example:26379, sentinel-2.example:26379, sentinel-3.example:26379]
store:
  replicas: 0
  external: http://etcd-1.example:2379,http://etcd-2.example:2379,http://etcd-3.example:2379
secrets:
  # Only in Kubernetes: has a key ROLE.password for each role.
  existingDatabase: shop-database
