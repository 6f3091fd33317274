import type { AddedBranches } from '#contract/declarations.js';
import { isRefusal, overloadedCode } from '#protocols/commit/messages.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import { wallClock, type Clock } from '#transactions/runtime/clock.js';
import { GroupStart } from '#transactions/runtime/group-start.js';
import type { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { branchesOf } from '../domain/branches.js';
import {
  overloadRetryMs,
  type ExecutionResult,
  type OrderExecution,
  type PricedOrder,
} from '../domain/order-execution.js';
import { isCoordinated, type Order } from '../domain/orders.js';
import { OrderInserts } from './order-inserts.js';
import { confirmOrder } from './confirm-order.js';

/**
 * Execution in stages with a database for each service. The order is stored as PENDING, and the coordinator
 * runs its transaction. Without a response the outcome is unknown. Only the coordinator decides a stored order, since a
 * retry in another process may have started its transaction.
 */
export class CoordinatedExecution implements OrderExecution {
  private readonly inserts: OrderInserts;
  private readonly starts: GroupStart;

  constructor(
    private readonly database: BranchDatabase,
    private readonly coordinator: CoordinatorClient,
    clock: Clock = wallClock,
    readonly addedBranches?: AddedBranches,
  ) {
    this.inserts = new OrderInserts(database, clock);
    this.starts = new GroupStart(clock);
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
    if (inserted === 'late') return { outcome: 'overloaded', retryAfterMs: overloadRetryMs };
    if (inserted === 'duplicate') return { outcome: 'duplicate' };
    return this.execute(order, { resumed: false, epoch }, deadlineAtMs);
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
      protocol: order.protocol,
      branches: branchesOf(order),
      ...asked,
    };
    const result = await this.coordinator.execute(request, deadlineAtMs);
    if (result.outcome !== 'aborted') return result;
    const { code } = result;
    if (!isRefusal(code)) return { outcome: 'rejected', code };
    // The coordinator logs a refusal, but sends no messages. The order's own branch, the last one, ends here.
    const ownBranch = { gid: order.id, branch: request.branches.length - 1, code };
    const { fence } = await confirmOrder.forbid(this.database, ownBranch);
    if (fence?.state !== 'cancelled') return { outcome: 'unknown' };
    return code === overloadedCode
      ? { outcome: 'overloaded', retryAfterMs: overloadRetryMs }
      : { outcome: 'rejected', code };
  }
}
