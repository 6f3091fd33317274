import type { Branch } from '#transactions/branches/branch.js';
import { only, type ApplyResult, type BranchKey } from '#transactions/participant/branch-handler.js';
import type { Participant } from '#transactions/participant/participant.js';
import type { Database, Session } from '#database/postgres/database.js';
import { branchesOf } from '../../domain/branches.js';
import type { OrderTrace } from '../../domain/order-trace.js';
import type { ExecutionResult, OrderExecution, PricedOrder } from '../../domain/order-execution.js';
import type { Order } from '../../domain/orders.js';
import { insertOrder, PostgresOrders } from '../orders.js';

/**
 * Execution in stages with one database: the order and all its branches in one ACID transaction. The branches
 * are the same as in the commit protocols, which this execution does not need.
 */
export class LocalExecution implements OrderExecution {
  private readonly orders: PostgresOrders;

  constructor(
    private readonly database: Database,
    private readonly participant: Participant,
    private readonly trace: OrderTrace,
  ) {
    this.orders = new PostgresOrders(database);
  }

  protocolOf(): 'local' {
    return 'local';
  }

  async place(order: PricedOrder): Promise<ExecutionResult> {
    const result = await this.runInTransaction(order, (session) => insertOrder(session, order));
    if (result.outcome !== 'rejected') return result;
    // The transaction was rolled back, so the rejected order is stored separately.
    const added = await this.orders.add({ ...order, status: 'REJECTED', code: result.code });
    return added === 'duplicate' ? { outcome: 'duplicate' } : result;
  }

  async resume(order: Order): Promise<ExecutionResult> {
    const result = await this.runInTransaction(order, () => Promise.resolve('added'));
    if (result.outcome === 'rejected') await this.orders.reject(order.id, result.code);
    return result;
  }

  private async runInTransaction(
    order: Order | PricedOrder,
    record: (session: Session) => Promise<'added' | 'duplicate'>,
  ): Promise<ExecutionResult> {
    const { id: gid } = order;
    const actions = branchesOf(order);
    this.trace.began(gid, 'local');
    const result = await this.database.session(async (session): Promise<ExecutionResult> => {
      // All statements are pipelined. A rejection by one of them rolls back all.
      const [begun, recorded, ...branches] = await Promise.allSettled([
        session.command('BEGIN'),
        record(session),
        ...actions.map((action, branch) => this.applyBranch(session, { gid, branch }, action)),
      ]);
      if (begun.status === 'rejected') throw begun.reason;
      if (recorded.status === 'rejected') throw recorded.reason;
      const outcome =
        recorded.value === 'duplicate' ? ({ outcome: 'duplicate' } as const) : outcomeOf(branches);
      const isCommitted = outcome.outcome === 'committed';
      await session.command(isCommitted ? 'COMMIT' : 'ROLLBACK');
      this.trace.localTransactionEnded(gid, isCommitted ? 'commit' : 'abort');
      return outcome;
    });
    this.trace.ended(gid, result);
    if (result.outcome === 'committed') {
      for (const { action, payload } of actions) this.participant.handler(action).changed?.(payload);
    }
    return result;
  }

  private async applyBranch(session: Session, key: BranchKey, action: Branch): Promise<ApplyResult> {
    const handler = this.participant.handler(action.action);
    const applied = await only(handler.apply(session, [{ ...key, payload: action.payload }]));
    const outcome =
      applied.result === 'refused'
        ? ({ outcome: 'refused', code: applied.code } as const)
        : ({ outcome: 'done' } as const);
    this.trace.branchEnded(key, action, 'apply', outcome);
    return applied;
  }
}

function outcomeOf(branches: readonly PromiseSettledResult<ApplyResult>[]): ExecutionResult {
  for (const branch of branches) {
    if (branch.status === 'rejected') throw branch.reason;
    if (branch.value.result === 'refused') return { outcome: 'rejected', code: branch.value.code };
  }
  return { outcome: 'committed' };
}
