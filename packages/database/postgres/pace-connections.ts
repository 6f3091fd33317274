import type pg from 'pg';

/**
 * Makes a pool open one connection at a time. Other callers wait for the next free connection meanwhile.
 *
 * A new connection costs the server far more CPU time than a statement. If all processes filled their pools at once
 * after a failover, a small server would be too slow for these logins, and they would time out and start again.
 */
export function paceConnections(pool: pg.Pool): void {
  const { max: size } = pool.options;
  const open = new Set<pg.PoolClient>();
  const allowOneMore = (): void => {
    pool.options.max = Math.min(size, open.size + 1);
  };
  allowOneMore();
  pool.on('connect', (client) => {
    open.add(client);
    allowOneMore();
    // pg-pool serves its queue only when a connection is released. Open and release a spare connection, so that the
    // pool also grows while all open connections wait for a lock.
    if (pool.waitingCount > 0 && pool.totalCount < pool.options.max)
      pool.connect((_error, spare) => spare?.release());
  });
  pool.on('remove', (client) => {
    open.delete(client);
    allowOneMore();
  });
}
