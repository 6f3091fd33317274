import { setTimeout as delay } from 'node:timers/promises';
import type { ContextDatabases } from '#database/contexts/context-databases.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { BranchKey } from '#transactions/participant/branch-handler.js';
import { applyBranch, cancelBranch, type LocalBranch } from '#transactions/participant/local-branch.js';
import type { Participant } from '#transactions/participant/participant.js';
import type { Database } from '#database/postgres/database.js';
import type { BranchCalls, BranchOutcome } from '../../domain/branch-calls.js';
import type { OrderTrace } from '../../domain/order-trace.js';
import { shardOfOrder } from '../../domain/order-shards.js';

/** Delay after a failed attempt. */
const againMs = 50;

/**
 * Branches with data in databases of this process. Each is one local transaction: a single statement that
 * writes the data and the fence. The fence makes repeated calls idempotent, so a call without a response is
 * retried until the deadline. The outcome is unknown if no attempt gets a response. A statement that waits
 * for a lock at the deadline may still be executed.
 */
export class LocalBranchCalls implements BranchCalls {
  constructor(
    private readonly databases: ContextDatabases,
    private readonly participant: Pick<Participant, 'handler'>,
    private readonly trace: OrderTrace,
    private readonly logger: Logger,
  ) {}

  async apply(key: BranchKey, action: Branch, deadlineAtMs: number): Promise<BranchOutcome> {
    const result = await this.answerOf(key, deadlineAtMs, () => applyBranch(this.branchOf(key, action)));
    this.trace.branchEnded(key, action, 'apply', result);
    return result;
  }

  async cancel(key: BranchKey, action: Branch, code: string, deadlineAtMs: number): Promise<BranchOutcome> {
    const result = await this.answerOf(key, deadlineAtMs, () =>
      cancelBranch(this.branchOf(key, action), code),
    );
    this.trace.branchEnded(key, action, 'cancel', result);
    return result;
  }

  private branchOf(key: BranchKey, action: Branch): LocalBranch {
    return {
      sql: this.databaseOf(key, action),
      handler: this.participant.handler(action.action),
      key,
      payload: action.payload,
    };
  }

  private databaseOf({ gid }: BranchKey, action: Branch): Database {
    const { databases } = this;
    switch (action.participant) {
      case 'inventory':
        return databases.inventory.database;
      case 'account':
        return databases.account.database;
      case 'order': {
        const shard = databases.orders[shardOfOrder(gid, databases.orders.length)];
        if (shard === undefined) throw new Error(`Order ${gid} has no shard`);
        return shard.database;
      }
      default:
        throw new Error(`This process has no database of ${action.participant}`);
    }
  }

  /** `unknown` at the deadline, even with an attempt in flight. */
  private async answerOf(
    key: BranchKey,
    deadlineAtMs: number,
    call: () => Promise<BranchOutcome>,
  ): Promise<BranchOutcome> {
    const waiting = new AbortController();
    const late = delay(Math.max(0, deadlineAtMs - Date.now()), { outcome: 'unknown' } as const, {
      signal: waiting.signal,
    });
    late.catch(() => undefined);
    try {
      return await Promise.race([this.callUntilAnswered(key, deadlineAtMs, call), late]);
    } finally {
      waiting.abort();
    }
  }

  private async callUntilAnswered(
    key: BranchKey,
    deadlineAtMs: number,
    call: () => Promise<BranchOutcome>,
  ): Promise<BranchOutcome> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        this.logger.warn({ err: error, ...key }, 'a branch did not respond');
      }
      if (Date.now() + againMs >= deadlineAtMs) return { outcome: 'unknown' };
      await delay(againMs);
    }
  }
}
