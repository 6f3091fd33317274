# A PostgreSQL cluster of two servers for each database. A commit waits for the replica, so that no failover can lose one
# part of an order.
postgres:
  layout: separate
  replicas: 1
  synchronous: flush
# With these requests, the eight servers fit on kind with two CPUs, of which Kubernetes itself requests 950m.
resources:
  postgres:
    requests: { cpu: 40m }
