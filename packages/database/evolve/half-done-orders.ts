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

/** Codes of a rejection that says nothing about the order: a service was too slow, or has restarted. */
const abortCodes = ['participant-unavailable', 'coordinator-restarted', 'aborted-alone', 'cancelled'];

/** Counts the aborted orders of a period, and the PENDING ones from before its end. The id of an order begins with its time. */
export async function countTroubledOrders(
  connections: Connections,
  shards: readonly string[],
  { from, to }: { readonly from: Date; readonly to: Date },
): Promise<{ aborted: number; pending: number }> {
  const text = `
    SELECT (SELECT count(*)::int FROM orders.orders WHERE id BETWEEN $1 AND $2 AND code = ANY ($3)) AS aborted,
      (SELECT count(*)::int FROM orders.orders WHERE id < $2 AND status = 'PENDING') AS pending`;
  const idAt = (time: Date): string => time.getTime().toString(16).padStart(12, '0').padEnd(32, '0');
  const sum = { aborted: 0, pending: 0 };
  for (const shard of shards) {
    const [row] = await connections.query<typeof sum>(shard, text, [idAt(from), idAt(to), abortCodes]);
    sum.aborted += row?.aborted ?? 0;
    sum.pending += row?.pending ?? 0;
  }
  return sum;
}
