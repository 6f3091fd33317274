import {
  ExecuteReply_Outcome as Outcome,
  type ExecuteReply,
} from '#generated/tristate/coordinator/v1/coordinator.js';
import { Protocol } from '#generated/tristate/transaction/v1/transaction.js';
import type { Database } from '#database/postgres/database.js';
import { systemClock } from '#service-kit/runtime/clock.js';
import { GroupStart } from '#service-kit/runtime/group-start.js';
import type { CoordinatorChannels } from './coordinator-channels.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { branchesOf } from '../domain/branches.js';
import type { ExecutionResult, OrderExecution, PricedOrder } from '../domain/order-execution.js';
import { isCoordinated, type Order } from '../domain/orders.js';
import { OrderInserts } from './order-inserts.js';
import { releaseOrder } from './orders.js';

const wireProtocol: Record<CommitProtocolName, Protocol> = {
  none: Protocol.NONE,
  saga: Protocol.SAGA,
  tcc: Protocol.TCC,
  '2pc': Protocol.TWO_PHASE_COMMIT,
  '3pc': Protocol.THREE_PHASE_COMMIT,
};

/** Delay before a client may retry an order that was not stored in time. */
const lateRetryMs = 1_000;

/**
 * Execution in stages with a database for each service. The order is stored as PENDING, and the coordinator
 * runs its transaction. Without a response the outcome is unknown.
 */
export class CoordinatedExecution implements OrderExecution {
  private readonly inserts: OrderInserts;
  private readonly starts = new GroupStart(systemClock);

  constructor(
    private readonly database: Database,
    private readonly coordinator: CoordinatorChannels,
  ) {
    this.inserts = new OrderInserts(database);
  }

  protocolOf(asked: CommitProtocolName): CommitProtocolName {
    return asked;
  }

  place(order: PricedOrder, deadlineAtMs: number): Promise<ExecutionResult> {
    return this.starts.run(() => this.placeNow(order, deadlineAtMs));
  }

  private async placeNow(order: PricedOrder, deadlineAtMs: number): Promise<ExecutionResult> {
    const { epoch } = this.database.members;
    const inserted = await this.inserts.add(order, deadlineAtMs);
    if (inserted === 'late') return { outcome: 'overloaded', retryAfterMs: lateRetryMs };
    if (inserted === 'duplicate') return { outcome: 'duplicate' };
    const result = await this.execute(order, { resumed: false, epoch }, deadlineAtMs);
    if (result.outcome !== 'overloaded') return result;
    // The request had no effect, so the client may use the key again. The order stays if another process has
    // continued it.
    return (await releaseOrder(this.database, order.id)) ? result : { outcome: 'unknown' };
  }

  resume(order: Order, deadlineAtMs: number): Promise<ExecutionResult> {
    return this.execute(order, { resumed: true, epoch: this.database.members.epoch }, deadlineAtMs);
  }

  private async execute(
    order: Order | PricedOrder,
    asked: { readonly resumed: boolean; readonly epoch: number },
    deadlineAtMs: number,
  ): Promise<ExecutionResult> {
    if (!isCoordinated(order.protocol))
      throw new Error(`An order whose protocol is ${order.protocol} has no coordinator`);
    const request = {
      gid: order.id,
      protocol: wireProtocol[order.protocol],
      branches: branchesOf(order),
      ...asked,
    };
    const result = await this.coordinator.execute(request, deadlineAtMs);
    return result.outcome === 'success' ? toResult(result.reply) : { outcome: 'unknown' };
  }
}

function toResult(reply: ExecuteReply): ExecutionResult {
  switch (reply.outcome) {
    case Outcome.COMMITTED:
      return { outcome: 'committed' };
    case Outcome.ABORTED:
      return { outcome: 'rejected', code: reply.code };
    case Outcome.OVERLOADED:
      return { outcome: 'overloaded', retryAfterMs: reply.retryAfterMs };
    case Outcome.UNSPECIFIED:
      return { outcome: 'unknown' };
  }
}
