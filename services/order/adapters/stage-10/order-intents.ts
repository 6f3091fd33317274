import { Problem } from '#contract/errors/problem.js';
import type { Sql } from '#database/postgres/sql.js';
import { isRefusal, type Outcome } from '#protocols/commit/messages.js';
import type { TransactionRequest } from '#transactions/client/coordinator-client.js';
import type { Intents } from '#transactions/initiator/initiator.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import type { BranchKey, Change } from '#transactions/participant/branch-handler.js';
import { BatchQueue, inHalves, type BatchQueueOptions } from '#transactions/runtime/batch-queue.js';
import type { Clock } from '#transactions/runtime/clock.js';
import { branchesOf } from '../../domain/branches.js';
import type { PricedOrder } from '../../domain/order-execution.js';
import { isCoordinated, type Order } from '../../domain/orders.js';
import { confirmOrder, lostOrderCode } from '../confirm-order.js';
import { acknowledgeOrders, endsInParallel, insertOrders } from '../orders.js';

/** `late`: the deadline has passed, and the order was not stored. */
export type NotStored = 'duplicate' | 'late';

interface Waiting {
  readonly order: PricedOrder;
  readonly deadlineAtMs: number;
}

/** The number of pool connections that the inserts leave free for other statements. */
const otherConnections = 2;

/**
 * Stores each order as an intent, the record that is written before its distributed transaction starts. For speed, orders
 * are inserted in batches, and the order service's own branch of the transaction records the outcome.
 */
export class OrderIntents implements Intents<PricedOrder, Order, NotStored> {
  private readonly inserts: BatchQueue<Waiting, 'added' | NotStored>;
  /** An outage leaves many orders to resume at once, while the database has a backlog anyway. */
  private readonly confirmations: BatchQueue<BranchKey, Change>;
  private readonly acknowledgements: BatchQueue<Order, Order | undefined>;
  /** The number of batches that have failed because the database was unavailable. */
  private unavailableBatches = 0;

  constructor(
    private readonly database: BranchDatabase,
    clock: Clock,
  ) {
    const options: BatchQueueOptions = {
      clock,
      maxItems: 256,
      maxConcurrent: Math.max(1, database.poolSize - otherConnections),
      // A Problem means that the database is unavailable, so retrying the batch in halves would not help.
      divide: (error, size) => (error instanceof Problem ? undefined : inHalves(size)),
    };
    this.inserts = new BatchQueue((waiting) => this.insert(waiting, clock.nowMs()), options);
    this.confirmations = new BatchQueue((keys) => confirmOrder.confirm(database, keys), options);
    this.acknowledgements = new BatchQueue((orders) => acknowledgeOrders(database, orders), options);
  }

  get usualInsertMs(): number {
    return this.inserts.batchDuration.ms;
  }

  async add(order: PricedOrder, deadlineAtMs: number): Promise<Order | NotStored> {
    const { unavailableBatches } = this;
    const inserted = await this.inserts.add({ order, deadlineAtMs });
    // The order has waited behind batches for a lost primary. `late` would tell the client that it sends too many orders.
    if (inserted === 'late' && this.unavailableBatches > unavailableBatches)
      throw new Problem('no-primary', 'The database was unavailable. Nothing was written: retry.');
    return inserted === 'added' ? order : inserted;
  }

  private async insert(
    waiting: readonly Waiting[],
    nowMs: number,
  ): Promise<readonly ('added' | NotStored)[]> {
    try {
      return await insertInTime(this.database, waiting, nowMs);
    } catch (error) {
      if (error instanceof Problem) this.unavailableBatches += 1;
      throw error;
    }
  }

  transactionOf(order: Order): Pick<TransactionRequest, 'protocol' | 'branches'> {
    const { protocol } = order;
    if (!isCoordinated(protocol))
      throw new Error(`An order whose protocol is ${protocol} has no coordinator`);
    return { protocol, branches: branchesOf(order) };
  }

  async end(order: Order, outcome: Outcome, isResumed: boolean): Promise<Order | undefined> {
    const ended = await this.endOwnBranch(order, outcome, isResumed);
    // The coordinator reports an outcome only after every branch has acknowledged it.
    return endsInParallel(order) ? this.acknowledgements.add(order) : ended;
  }

  private async endOwnBranch(order: Order, outcome: Outcome, isResumed: boolean): Promise<Order | undefined> {
    const { database } = this;
    const ownBranch = (): BranchKey => ({ gid: order.id, branch: branchesOf(order).length - 1 });
    // A failover of this cluster alone, or a faulty release, may have lost the work of the own branch.
    const mayBeLost = isResumed;
    if (outcome.outcome === 'committed') {
      if (mayBeLost) await this.confirmations.add(ownBranch());
      return { ...order, status: 'CONFIRMED' };
    }
    const { code } = outcome;
    if (code === lostOrderCode) return undefined;
    if (isRefusal(code) || mayBeLost) {
      // The coordinator logs a refusal, but sends no messages. The order's own branch, the last one, ends here.
      const { fence } = await confirmOrder.forbid(database, { ...ownBranch(), code });
      if (fence?.state !== 'cancelled') return order;
    }
    return { ...order, status: 'REJECTED', code };
  }
}

async function insertInTime(
  database: Sql,
  waiting: readonly Waiting[],
  nowMs: number,
): Promise<readonly ('added' | NotStored)[]> {
  const inTime = waiting.filter(({ deadlineAtMs }) => nowMs < deadlineAtMs).map(({ order }) => order);
  const results = inTime.length === 0 ? [] : await insertOrders(database, inTime);
  const resultOf = new Map(inTime.map((order, index) => [order, results[index]]));
  return waiting.map(({ order }) => resultOf.get(order) ?? 'late');
}
