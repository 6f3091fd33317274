import type { Connections } from './connections.js';

export interface SettledOrders {
  readonly finished: number;
  readonly cancelled: number;
}

/** Orders that are resumed at the same time. */
const maxConcurrent = 8;

/** Ids of the PENDING orders, which no coordinator knows. */
export async function findHalfDone(
  connections: Connections,
  shards: readonly string[],
  minAgeMs = 0,
): Promise<string[]> {
  const text = `
    SELECT id FROM orders.orders
    WHERE status = 'PENDING' AND ($1 = 0 OR created_at < now() - $1 * interval '1 millisecond')`;
  const found = await Promise.all(
    shards.map((shard) => connections.query<{ id: string }>(shard, text, [minAgeMs])),
  );
  return found.flat().map(({ id }) => id);
}

/** Resumes each order, as a retry by its customer would. It then is confirmed, or rejected and undone. */
export async function resumeAll(
  ids: readonly string[],
  resume: (id: string) => Promise<unknown>,
): Promise<void> {
  for (let first = 0; first < ids.length; first += maxConcurrent)
    await Promise.all(ids.slice(first, first + maxConcurrent).map(resume));
}

export async function countSettled(
  connections: Connections,
  shards: readonly string[],
  ids: readonly string[],
): Promise<SettledOrders> {
  const text = 'SELECT status FROM orders.orders WHERE id = ANY ($1::uuid[])';
  const found = await Promise.all(
    shards.map((shard) => connections.query<{ status: string }>(shard, text, [ids])),
  );
  const count = (wanted: string): number => found.flat().filter(({ status }) => status === wanted).length;
  return { finished: count('CONFIRMED'), cancelled: count('REJECTED') };
}
