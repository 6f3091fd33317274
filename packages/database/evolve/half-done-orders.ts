import type { Connections } from './connections.js';

export interface SettledOrders {
  readonly finished: number;
  readonly cancelled: number;
}

/** The maximum number of orders that are resumed concurrently. */
const maxConcurrent = 8;

/**
 * Returns the ids of the PENDING orders that are at least `minAgeMs` old. Before stage 10, no coordinator finishes
 * them.
 */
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

/**
 * Resumes each order, as a retry by its customer would. The order is then either confirmed, or rejected and
 * compensated.
 */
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

/** The codes of orders that were rejected for a technical reason, such as a slow or restarted service. */
const abortCodes = ['participant-unavailable', 'coordinator-restarted', 'aborted-alone', 'cancelled'];

/**
 * Counts the orders that were aborted in a period, and the orders placed before its end that are still PENDING. Order
 * ids are UUIDv7, which start with a timestamp, so a period is a range of ids.
 */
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
