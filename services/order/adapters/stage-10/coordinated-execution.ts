import type { AddedBranches } from '#contract/declarations.js';
import type { FieldError } from '#contract/errors/problem.js';
import type { Branch } from '#transactions/branches/branch.js';
import { overloadedCode } from '#protocols/commit/messages.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import { wallClock, type Clock } from '#transactions/runtime/clock.js';
import { GroupStart } from '#transactions/runtime/group-start.js';
import { builtInInitiator, type CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { Initiator } from '#transactions/initiator/initiator.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import {
  overloadRetryMs,
  type ExecutionResult,
  type OrderExecution,
  type PricedOrder,
} from '../../domain/order-execution.js';
import type { Order } from '../../domain/orders.js';
import { OrderIntents, type NotStored } from './order-intents.js';

const overloaded: ExecutionResult = { outcome: 'overloaded', retryAfterMs: overloadRetryMs };

/**
 * Execution in stages with a database for each service. The order is stored as PENDING, and the coordinator
 * runs its transaction. Without a response the outcome is unknown. Only the coordinator decides a stored order, since a
 * retry in another process may have started its transaction.
 */
export class CoordinatedExecution implements OrderExecution {
  private readonly initiator: Initiator<PricedOrder, Order, NotStored>;
  private readonly starts: GroupStart;

  constructor(
    database: BranchDatabase,
    private readonly coordinator: CoordinatorClient,
    clock: Clock = wallClock,
    readonly addedBranches?: AddedBranches,
  ) {
    const parts = { name: builtInInitiator, coordinator, members: database.members };
    const intents = new OrderIntents(database, clock);
    this.initiator = new Initiator<PricedOrder, Order, NotStored>(intents, parts);
    this.starts = new GroupStart(clock, () => intents.usualInsertMs);
  }

  protocolOf(asked: CommitProtocolName): CommitProtocolName {
    return asked;
  }

  checkPayload(branch: Branch, deadlineAtMs: number): Promise<readonly FieldError[] | undefined> {
    return this.coordinator.checkPayload(branch, deadlineAtMs);
  }

  place(order: PricedOrder, deadlineAtMs: number): Promise<ExecutionResult> {
    return this.starts.run(() => this.initiator.start(order, deadlineAtMs).then(resultOf));
  }

  resume(order: Order, deadlineAtMs: number): Promise<ExecutionResult> {
    return this.initiator.resume(order, deadlineAtMs).then(resultOf);
  }
}

function resultOf(order: Order | NotStored): ExecutionResult {
  if (order === 'duplicate') return { outcome: 'duplicate' };
  if (order === 'late' || order.code === overloadedCode) return overloaded;
  if (order.status === 'REJECTED') return { outcome: 'rejected', code: order.code ?? 'cancelled' };
  return { outcome: order.status === 'CONFIRMED' ? 'committed' : 'unknown' };
}
