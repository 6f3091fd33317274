# Settings that all members share. Each member adds its name, addresses, folders, passwords and `etcd3.hosts`.
scope: shop

bootstrap:
  dcs:
    # The shortest times that Patroni documents. Its defaults are 30, 10 and 10.
    ttl: 20
    loop_wait: 1
    retry_timeout: 3
    # Each commit waits for a replica, and only that replica is promoted.
    synchronous_mode: true
    # Without a replica, commits wait instead of going on alone.
    synchronous_mode_strict: true
    # A replica that has missed a timeline is not promoted, so no timeline is used twice.
    check_timeline: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200
        # For 2pc and 3pc: three for each order in flight.
        max_prepared_transactions: 256
  initdb: [{ encoding: UTF8 }, data-checksums]
