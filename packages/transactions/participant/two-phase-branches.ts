import type { Semaphore } from '#service-kit/overload/semaphore.js';
import type { BranchDatabase } from './branch-database.js';
import type { BranchHandler, BranchKey, BranchWork } from './branch-handler.js';
import { contradicted, done, doneBefore, type Answer } from './branch-message.js';
import { LegacyBatches } from './legacy-batches.js';
import type { PreparedTransactions } from './prepared-transactions.js';
import type { ThreePhaseBranches } from './three-phase-branches.js';
import type { VoteTurns } from './vote-turns.js';

interface TwoPhaseParts {
  readonly database: BranchDatabase;
  readonly handler: BranchHandler;
  readonly prepared: PreparedTransactions;
  readonly threePhase: ThreePhaseBranches;
  /** Limits the statements that wait for locks. */
  readonly work: Semaphore;
  readonly votes: VoteTurns;
}

/**
 * Branches of 2PC. Each has a prepared transaction of its own, because PostgreSQL commits or rolls back one only as a
 * whole. So no other transaction ever sees the work of a branch that is aborted.
 */
export class TwoPhaseBranches {
  private readonly legacyBatches: LegacyBatches;

  constructor(private readonly parts: TwoPhaseParts) {
    this.legacyBatches = new LegacyBatches(parts.database, parts.handler, parts.prepared);
  }

  async prepare(branch: BranchWork, attempt: number): Promise<Answer> {
    const { prepared, handler, votes } = this.parts;
    const name = twoPhaseName(branch);
    const wasPrepared = async (): Promise<boolean> =>
      (await prepared.exists(name)) || (await this.legacyBatches.find(branch)) !== undefined;
    // The prepared transaction holds the lock on its own fence row. A second run would wait for it.
    if (attempt > 1 && (await wasPrepared())) return doneBefore;
    return votes.use(() => prepared.prepare({ name, handler, branch, wasPrepared }));
  }

  async commit(key: BranchKey): Promise<Answer> {
    const { prepared, handler, database } = this.parts;
    if (await prepared.commit(twoPhaseName(key))) return done('committed', true);
    await this.legacyBatches.decide(key, null);
    const fence = await handler.find(database, key);
    if (fence?.state === 'applied') return doneBefore;
    return (await this.legacyBatches.complete(key, null)) ? done('committed', true) : contradicted(fence);
  }

  /** 3PC aborts with the same message, so this ends a branch of either protocol. */
  async abort(key: BranchKey, code: string): Promise<Answer> {
    const { prepared, handler, threePhase, work } = this.parts;
    const name = twoPhaseName(key);
    // The rollback releases locks, so it must not queue behind the statements that wait for them.
    if (!(await prepared.rollback(name))) await this.legacyBatches.decide(key, code);
    // The abort overtakes the queued prepares. Its own may be among them, and would take locks for nothing.
    const rollBackVote = async (): Promise<boolean> =>
      (await prepared.exists(name)) && prepared.rollback(name);
    const answer = await work.useUrgently(async () => {
      // The branch may have been prepared while the abort was queued.
      await rollBackVote();
      const rollBackEither = async (): Promise<unknown> =>
        (await rollBackVote()) || threePhase.rollBackVote(key, handler);
      return prepared.unblock(threePhase.abort(key, handler, code), rollBackEither);
    });
    return answer.type === 'invalid' && (await this.legacyBatches.complete(key, code))
      ? done('aborted', true)
      : answer;
  }
}

/** All databases of a server share the names of prepared transactions, so the name contains the branch. */
export function twoPhaseName({ gid, branch }: BranchKey): string {
  return `${gid}/${branch}`;
}
