import { expect, it } from '@jest/globals';
import { newPool } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { paceConnections } from '#database/postgres/pace-connections.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

const size = 5;

it('a pool opens one connection at a time, and reaches its size although no caller releases a connection', async () => {
  const { connectionString } = await newPostgresForTest().create('paced');
  const pool = newPool({ ...connectionOptions(connectionString), max: size });
  const counts: number[] = [];
  pool.on('connect', () => counts.push(pool.totalCount));
  paceConnections(pool);
  let removed = 0;
  pool.on('remove', () => (removed += 1));
  try {
    // The second round follows the loss of all connections.
    for (const round of [1, 2]) {
      const clients = await Promise.all(Array.from({ length: size }, () => pool.connect()));
      const { max } = pool.options;
      for (const client of clients) client.release(true);
      expect(counts.splice(0)).toEqual([1, 2, 3, 4, 5]);
      expect(max).toBe(size);
      await waitUntil('closed connections', 30_000, () => removed === round * size || undefined);
    }
  } finally {
    await pool.end();
  }
}, 60_000);
