import { Problem } from '#contract/errors/problem.js';
import type { Database, Sql } from '#database/postgres/database.js';
import type { Clock } from '#transactions/runtime/clock.js';
import { inHalves, BatchQueue } from '#transactions/runtime/batch-queue.js';
import type { NewOrder } from '../domain/orders.js';
import { insertOrders } from './orders.js';

/** `late`: the deadline has passed, and the order was not stored. */
export type Inserted = 'added' | 'duplicate' | 'late';

interface Waiting {
  readonly order: NewOrder;
  readonly deadlineAtMs: number;
}

/** Connections that remain for other statements. */
const otherConnections = 2;

/** Stores new orders. Those that arrive while a statement runs are stored together by the next one. */
export class OrderInserts {
  private readonly queue: BatchQueue<Waiting, Inserted>;

  constructor(database: Sql & Pick<Database, 'poolSize'>, clock: Clock) {
    this.queue = new BatchQueue((waiting) => insertInTime(database, waiting, clock.nowMs()), {
      clock,
      maxItems: 256,
      maxConcurrent: Math.max(1, database.poolSize - otherConnections),
      // A Problem means that the database is unavailable.
      divide: (error, size) => (error instanceof Problem ? undefined : inHalves(size)),
    });
  }

  /** @param deadlineAtMs epoch milliseconds */
  add(order: NewOrder, deadlineAtMs: number): Promise<Inserted> {
    return this.queue.add({ order, deadlineAtMs });
  }
}

async function insertInTime(
  database: Sql,
  waiting: readonly Waiting[],
  nowMs: number,
): Promise<readonly Inserted[]> {
  const inTime = waiting.filter(({ deadlineAtMs }) => nowMs < deadlineAtMs).map(({ order }) => order);
  const results = inTime.length === 0 ? [] : await insertOrders(database, inTime);
  const resultOf = new Map(inTime.map((order, index) => [order, results[index]]));
  return waiting.map(({ order }) => resultOf.get(order) ?? 'late');
}
