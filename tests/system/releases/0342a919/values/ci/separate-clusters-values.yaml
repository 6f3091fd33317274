# A PostgreSQL cluster of two servers for each database. A commit waits for the replica, so that no failover can lose one
# part of an order.
postgres:
  layout: separate
  replicas: 1
  synchronous: flush
