import { policyOf } from '#database/layout-policy.js';
import { Problem } from '#contract/errors/problem.js';
import type { Sql } from '#database/postgres/sql.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import { invalidPayloadCode } from '#protocols/commit/phases.js';
import { committedAloneCode } from '#protocols/commit/three-phase-commit/participant.js';
import { Semaphore } from '#service-kit/overload/semaphore.js';
import type { Clock } from '../runtime/clock.js';
import { allAlone, inHalves, BatchQueue } from '../runtime/batch-queue.js';
import { AnswerGroups } from './answer-groups.js';
import type { BranchDatabase } from './branch-database.js';
import {
  contradicted,
  decisions,
  done,
  invalid,
  isRepairPhase,
  undoneCode,
  type Answer,
  type ParticipantPhase,
} from './branch-message.js';
import {
  applyResultOf,
  only,
  type ApplyResult,
  type BranchHandler,
  type BranchKey,
  type BranchWork,
  type Cancellation,
  type Change,
} from './branch-handler.js';
import { BranchRepairs } from './branch-repairs.js';
import { LostWork } from './fence.js';
import type { Handlers } from './handlers.js';
import { PreparedTransactions } from './prepared-transactions.js';
import { SerialBatches } from './serial-batches.js';
import { ThreePhaseBranches } from './three-phase-branches.js';
import { TwoPhaseBranches } from './two-phase-branches.js';
import { VoteTurns } from './vote-turns.js';

/** Connections reserved for decisions, which release the locks that other statements wait for. */
const connectionsForDecisions = 2;

/** Maximum number of branches in a batch. */
const maxBranches = 256;

/** The result of a branch, with the number of branches in its batch. */
interface InBatch<Result> {
  readonly result: Result;
  readonly batchSize: number;
}

type Queue<Item, Result> = Pick<BatchQueue<Item, InBatch<Result>>, 'add'>;

/** Runs a statement once a connection is free for it. */
type UseConnection = <Result>(statement: () => Promise<Result>) => Promise<Result>;

/** The queues in which the branches of one action wait to be executed in batches. */
interface HandlerQueues {
  readonly apply: Queue<BranchWork, ApplyResult>;
  readonly try: Queue<BranchWork, ApplyResult>;
  readonly confirm: Queue<BranchKey, Change>;
  readonly cancel: Queue<Cancellation, Change>;
  readonly twoPhase: TwoPhaseBranches;
}

/** One phase of a branch. */
export interface Task {
  readonly key: BranchKey;
  readonly phase: ParticipantPhase;
  readonly handler: BranchHandler;
  /** May be undefined in a decision. */
  readonly action: string | undefined;
  /** Undefined for orders and transfers. */
  readonly initiator?: string | undefined;
  /** Undefined without an action, or if its schema has rejected it. */
  readonly payload: unknown;
  readonly attempt: number;
  /** Cause of the abort. */
  readonly code: string;
  /** True if a repair must judge the branch by its books. The simulation has no books, and relies on the fence. */
  readonly checksBooks?: boolean | undefined;
}

/**
 * Runs the phases of all protocols as transactions on the service's own database. Branches of sagas and TCC that
 * arrive while a statement runs are executed together by the next one.
 */
export class BranchExecutor {
  readonly threePhase: ThreePhaseBranches;
  readonly repairs: BranchRepairs;
  private readonly prepared: PreparedTransactions;
  private readonly work: Semaphore;
  private readonly votes: VoteTurns;
  /**
   * Holds back the replies to messages that arrived together, and sends them together. Prepare and commit messages are
   * held separately, so that the reply to a commit never waits for a prepare that is blocked on a lock.
   */
  private readonly answers: Record<'prepare' | 'commit', AnswerGroups>;
  private readonly maxWorking: number;
  private readonly queues = new Map<BranchHandler, HandlerQueues>();

  /** @param divided called when one branch has made its batch fail, and the batch is split up and retried */
  constructor(
    private readonly database: BranchDatabase,
    private readonly handlers: Handlers,
    private readonly clock: Clock,
    private readonly divided: (error: unknown, branches: number) => void,
  ) {
    this.maxWorking = Math.max(1, database.poolSize - connectionsForDecisions);
    this.work = new Semaphore(this.maxWorking);
    this.votes = new VoteTurns(this.work, this.maxWorking, clock);
    this.answers = { prepare: new AnswerGroups(clock), commit: new AnswerGroups(clock) };
    this.prepared = new PreparedTransactions(database, clock, (handler) => handlers.hasSibling(handler));
    this.threePhase = new ThreePhaseBranches(database, this.prepared);
    this.repairs = new BranchRepairs(database);
  }

  /** Throws if the outcome is unknown. */
  async perform(task: Task): Promise<Answer> {
    if (task.checksBooks === true && isRepairPhase(task.phase)) return this.repair(task);
    let answer: Answer;
    try {
      answer = await this.performPhase(task);
    } catch (error) {
      if (error instanceof LostWork) return invalid('contradiction');
      throw error;
    }
    // This database has no record of the branch, because a failover or a faulty release has lost it. So the repair's
    // `redo` executes the branch like a new one.
    if (task.phase === 'redo' && answer.type === 'invalid' && answer.code === 'unknown-transaction')
      return applied('applied', await this.queuesOf(task.handler).apply.add(workOf(task)));
    return policyOf(this.database).failsOverAlone ? this.afterLoss(answer) : answer;
  }

  /** Runs work of a repair on one of the connections that are not reserved for decisions. */
  useRepairs<Result>(work: (repairs: BranchRepairs) => Promise<Result>): Promise<Result> {
    return this.work.use(() => work(this.repairs));
  }

  private async repair(task: Task): Promise<Answer> {
    const { handler, initiator, phase } = task;
    if (initiator !== undefined) await this.noteInitiator(task);
    const isWanted = phase === 'redo';
    const goal = { ...workOf(task), initiator, isWanted, revertsUndo: isWanted && task.code === undoneCode };
    const { difference, doubts, refusal } = await this.useRepairs((repairs) => repairs.run(handler, goal));
    if (doubts.length > 0) return invalid('unproven');
    if (refusal !== undefined) return { type: 'refused', code: refusal };
    return done(goal.isWanted ? 'redone' : 'cancelled', difference !== undefined);
  }

  /**
   * With asynchronous replicas, a failover of one cluster can lose a branch that the coordinator still knows, or the
   * record of a decision that the branch has carried out. No retry changes that, so the transaction must end as diverged.
   */
  private afterLoss(answer: Answer): Answer {
    if (answer.type === 'refused' && answer.code === committedAloneCode) return invalid('contradiction');
    if (answer.type !== 'invalid' || answer.code !== 'unknown-transaction') return answer;
    return invalid('contradiction');
  }

  private async performPhase(task: Task): Promise<Answer> {
    const { key, phase, code } = task;
    if (task.payload === undefined && !decisions.has(phase)) return this.refusePayload(task);
    if (task.initiator !== undefined && !decisions.has(phase)) await this.noteInitiator(task);
    const handler = this.mayBelongToOther(task) ? await this.ownerOf(task) : task.handler;
    switch (phase) {
      case 'apply':
        return applied('applied', await this.queuesOf(handler).apply.add(workOf(task)));
      case 'try':
        return applied('tried', await this.queuesOf(handler).try.add(workOf(task)));
      case 'confirm':
        return confirmed(await this.queuesOf(handler).confirm.add(key));
      case 'cancel':
        return cancelled(await this.queuesOf(handler).cancel.add({ ...key, code }));
      case 'prepare':
        return this.answers.prepare.run(() =>
          this.queuesOf(handler).twoPhase.prepare(workOf(task), task.attempt),
        );
      case 'commit':
        return this.answers.commit.run(() => this.queuesOf(handler).twoPhase.commit(key));
      case 'abort':
        return this.queuesOf(handler).twoPhase.abort(key, code);
      case 'can-commit':
        return this.votes.use(() => this.threePhase.canCommit(workOf(task), task.attempt, handler));
      case 'pre-commit':
        return this.threePhase.preCommit(key, handler);
      case 'do-commit':
        return this.threePhase.doCommit(key, handler);
      case 'redo':
        return this.work.use(() => this.threePhase.redo(workOf(task), handler));
      case 'undo':
        return cancelled({
          result: await this.work.use(() => handler.undo(this.database, key)),
          batchSize: 1,
        });
    }
  }

  /** Commits before the work, so that no check finds the work and expects an order for it. */
  private async noteInitiator({ key, handler: { schema }, initiator }: Task): Promise<void> {
    const statement = {
      name: `${schema}-note-initiator`,
      text: `INSERT INTO ${schema}.branch_initiators (gid, service) VALUES ($1, $2) ON CONFLICT DO NOTHING`,
    };
    await this.work.use(() => this.database.run(statement, [key.gid, initiator]));
  }

  /** An instance with another version of the schema may accept the payload. The fence decides which one was first. */
  private async refusePayload({ key, handler }: Task): Promise<Answer> {
    const code = invalidPayloadCode;
    const { fence } = await this.work.use(() => handler.forbid(this.database, { ...key, code }));
    const result = applyResultOf(fence?.state === 'cancelled' ? { state: 'refused', code } : fence);
    return applied('applied', { result, batchSize: 1 });
  }

  /** A coordinator that has no record of a transaction decides a reservation without naming its action. */
  private mayBelongToOther({ action, phase, handler }: Task): boolean {
    return (
      action === undefined && (phase === 'confirm' || phase === 'cancel') && this.handlers.hasSibling(handler)
    );
  }

  private async ownerOf({ key, handler }: Task): Promise<BranchHandler> {
    return (await this.handlers.ofReservation(this.database, key)) ?? handler;
  }

  private queuesOf(handler: BranchHandler): HandlerQueues {
    const known = this.queues.get(handler);
    if (known !== undefined) return known;
    const { database, work, votes, prepared, threePhase } = this;
    // Only a handler with a sibling can wait for a transaction that needs a further connection here.
    const useIn =
      (how: 'use' | 'useUrgently'): UseConnection =>
      (statement) =>
        this.handlers.hasSibling(handler)
          ? votes.longWaits[how](() => work[how](statement))
          : work[how](statement);
    const queues: HandlerQueues = {
      apply: this.newQueue(handler, useIn('use'), (sql, branches) => handler.apply(sql, branches)),
      try: this.newQueue(handler, useIn('use'), (sql, branches) => handler.try(sql, branches)),
      // It may wait for a row of a prepared transaction, so it must leave the reserved connections to its decision.
      confirm: this.newQueue(handler, useIn('useUrgently'), (sql, keys) => handler.confirm(sql, keys)),
      cancel: this.newQueue(handler, useIn('use'), (sql, keys) => handler.cancel(sql, keys)),
      twoPhase: new TwoPhaseBranches({ database, handler, prepared, threePhase, work, votes }),
    };
    this.queues.set(handler, queues);
    return queues;
  }

  private newQueue<Item, Result>(
    { runs }: BranchHandler,
    use: UseConnection,
    work: (sql: Sql, items: readonly Item[]) => Promise<readonly Result[]>,
  ): Queue<Item, Result> {
    const { database, clock } = this;
    if (runs === 'alone')
      return {
        add: async (item) => ({ result: await only(use(() => work(database, [item]))), batchSize: 1 }),
      };
    const serial = runs === 'serially' ? new SerialBatches(database, clock) : undefined;
    const run = (items: readonly Item[]): Promise<readonly Result[]> =>
      serial?.run(items.length, (sql) => work(sql, items)) ?? work(database, items);
    return new BatchQueue(
      async (items) => (await use(() => run(items))).map((result) => ({ result, batchSize: items.length })),
      {
        clock,
        get maxItems(): number {
          return serial?.maxSize ?? maxBranches;
        },
        startsWhenFull: serial !== undefined,
        maxConcurrent: this.maxWorking,
        divide: (error, size) => this.divide(error, size, serial !== undefined),
      },
    );
  }

  private divide(
    error: unknown,
    size: number,
    isSerial: boolean,
  ): readonly (readonly number[])[] | undefined {
    // A Problem means that the database is unavailable, and that the outcome may be unknown. But the business SQL of a
    // single branch can throw a Problem too.
    if (error instanceof Problem && !isSerial) return undefined;
    this.divided(error, size);
    // Halves would each wait for the locked row again, and delay all others.
    return isSerial || hasSqlState(error, sqlState.lockNotAvailable) ? allAlone(size) : inHalves(size);
  }
}

function applied(did: 'applied' | 'tried', { result, batchSize }: InBatch<ApplyResult>): Answer {
  return result.result === 'applied'
    ? done(did, result.fresh, batchSize)
    : { type: 'refused', code: result.code, did: `refused ${result.code}`, batchSize };
}

function confirmed({ result: { fence, fresh }, batchSize }: InBatch<Change>): Answer {
  if (fence?.state === 'confirmed' || fence?.state === 'applied') return done('confirmed', fresh, batchSize);
  return contradicted(fence);
}

function cancelled({ result: { fence, fresh }, batchSize }: InBatch<Change>): Answer {
  if (fence?.state === 'cancelled' || fence?.state === 'refused') return done('cancelled', fresh, batchSize);
  return contradicted(fence);
}

function workOf({ key, payload }: Task): BranchWork {
  return { ...key, payload };
}
