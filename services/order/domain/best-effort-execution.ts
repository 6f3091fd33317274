import type { Logger } from '#service-kit/logging/logger.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { BranchKey } from '#transactions/participant/branch-handler.js';
import type { BranchCalls } from './branch-calls.js';
import { branchesOf } from './branches.js';
import type { OrderTrace } from './order-trace.js';
import type { ExecutionResult, OrderExecution, PricedOrder } from './order-execution.js';
import type { Order, Orders } from './orders.js';

interface Call {
  readonly key: BranchKey;
  readonly action: Branch;
}

/** Share of the time for the work. The rest is for undoing it. */
const callShare = 0.75;

/**
 * Execution in stages with several databases and without a coordinator: one local transaction after the other
 * ("best efforts one-phase commit"). After a rejection, the earlier branches are undone. After a missing
 * response or a crash, some branches are done and others are not. Only a retry by the customer, under the
 * same key, continues the order.
 */
export class BestEffortExecution implements OrderExecution {
  constructor(
    private readonly orders: Orders,
    private readonly calls: BranchCalls,
    private readonly trace: OrderTrace,
    private readonly logger: Logger,
  ) {}

  protocolOf(): 'best-effort' {
    return 'best-effort';
  }

  async place(order: PricedOrder, deadlineAtMs: number): Promise<ExecutionResult> {
    const added = await this.orders.add(order);
    return added === 'duplicate' ? { outcome: 'duplicate' } : this.execute(order, deadlineAtMs, true);
  }

  resume(order: Order, deadlineAtMs: number): Promise<ExecutionResult> {
    return this.execute(order, deadlineAtMs, false);
  }

  private async execute(order: Order, deadlineAtMs: number, isFirst: boolean): Promise<ExecutionResult> {
    this.trace.began(order.id, 'best-effort');
    const result = await this.callBranches(order, deadlineAtMs, isFirst);
    this.trace.ended(order.id, result);
    return result;
  }

  /** @param isFirst whether no earlier attempt can have had an effect */
  private async callBranches(order: Order, deadlineAtMs: number, isFirst: boolean): Promise<ExecutionResult> {
    const nowMs = Date.now();
    const callsEndAtMs = nowMs + (deadlineAtMs - nowMs) * callShare;
    const done: Call[] = [];
    for (const call of callsOf(order)) {
      const result = await this.calls.apply(call.key, call.action, callsEndAtMs);
      if (result.outcome === 'not-begun') {
        if (!isFirst) return { outcome: 'unknown' };
        return this.reject(order, done, 'participant-unavailable', deadlineAtMs);
      }
      if (result.outcome === 'unknown') return result;
      if (result.outcome === 'refused') return this.reject(order, done, result.code, deadlineAtMs);
      done.push(call);
    }
    return { outcome: 'committed' };
  }

  /** Undoes the latest branch first. */
  private async reject(
    order: Order,
    done: readonly Call[],
    code: string,
    deadlineAtMs: number,
  ): Promise<ExecutionResult> {
    for (const { key, action } of done.toReversed()) {
      const result = await this.calls.cancel(key, action, code, deadlineAtMs);
      if (result.outcome === 'done') continue;
      const { gid, branch } = key;
      this.logger.error({ gid, branch, result }, 'cannot undo a branch, and will not retry');
      return { outcome: 'unknown' };
    }
    try {
      await this.orders.reject(order.id, code);
      return { outcome: 'rejected', code };
    } catch (error) {
      // The error may say that nothing was written, but the order is stored.
      this.logger.warn({ err: error, gid: order.id }, 'cannot record the rejection; the order stays PENDING');
      return { outcome: 'unknown' };
    }
  }
}

function callsOf(order: Order): Call[] {
  return branchesOf(order).map((action, branch) => ({ key: { gid: order.id, branch }, action }));
}
