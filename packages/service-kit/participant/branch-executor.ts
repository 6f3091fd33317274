import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import { Semaphore } from '../overload/semaphore.js';
import type { Clock } from '../runtime/clock.js';
import { allAlone, inHalves, SetQueue } from '../runtime/set-queue.js';
import type { BranchDatabase } from './branch-database.js';
import { contradicted, done, doneBefore, type Answer, type ParticipantPhase } from './branch-message.js';
import type {
  ApplyResult,
  BranchAction,
  BranchHandler,
  BranchKey,
  BranchWork,
  Cancellation,
  Change,
} from './branch-handler.js';
import { Disagreement, PreparedTransactions } from './prepared-transactions.js';
import { maxPreparedBranches } from './set-name.js';
import { ThreePhaseBranches } from './three-phase-branches.js';
import { TwoPhaseSets } from './two-phase-sets.js';

/** Connections reserved for decisions, which release the locks that other statements wait for. */
const connectionsForDecisions = 2;

/** Maximum number of branches in a set. */
const maxBranches = 256;

/** The result of a branch, with the number of branches in its set. */
interface InSet<Result> {
  readonly result: Result;
  readonly setSize: number;
}

/** The sets of one kind of branch. */
interface HandlerSets {
  readonly apply: SetQueue<BranchWork, InSet<ApplyResult>>;
  readonly try: SetQueue<BranchWork, InSet<ApplyResult>>;
  readonly confirm: SetQueue<BranchKey, InSet<Change>>;
  readonly cancel: SetQueue<Cancellation, InSet<Change>>;
  readonly prepare: SetQueue<BranchWork, InSet<Answer>>;
  readonly twoPhase: TwoPhaseSets;
}

/** One phase of a branch. */
export interface Task {
  readonly key: BranchKey;
  readonly phase: ParticipantPhase;
  readonly handler: BranchHandler;
  readonly action: BranchAction | undefined;
  readonly attempt: number;
  /** Cause of the abort. */
  readonly code: string;
}

/**
 * Runs the phases of all protocols as transactions on the service's own database. Branches that arrive while a
 * statement runs are executed together by the next one.
 */
export class BranchExecutor {
  readonly threePhase: ThreePhaseBranches;
  private readonly prepared: PreparedTransactions;
  private readonly work: Semaphore;
  private readonly maxWorking: number;
  private readonly sets = new Map<BranchHandler, HandlerSets>();

  /** @param divided called when a set runs again in parts, after the failure of one of its branches */
  constructor(
    private readonly database: BranchDatabase,
    private readonly clock: Clock,
    private readonly divided: (error: unknown, branches: number) => void,
  ) {
    this.prepared = new PreparedTransactions(database, clock);
    this.threePhase = new ThreePhaseBranches(database, this.prepared);
    this.maxWorking = Math.max(1, database.poolSize - connectionsForDecisions);
    this.work = new Semaphore(this.maxWorking);
  }

  /** Throws if the outcome is unknown. */
  async perform(task: Task): Promise<Answer> {
    const { key, phase, handler, code } = task;
    switch (phase) {
      case 'apply':
        return applied('applied', await this.setsOf(handler).apply.add(workOf(task)));
      case 'try':
        return applied('tried', await this.setsOf(handler).try.add(workOf(task)));
      case 'confirm':
        return confirmed(await this.setsOf(handler).confirm.add(key));
      case 'cancel':
        return cancelled(await this.setsOf(handler).cancel.add({ ...key, code }));
      case 'prepare':
        return this.prepare(task);
      case 'commit':
        return this.commit(key, handler);
      case 'abort':
        return this.abort(key, handler, code);
      case 'can-commit':
        return this.work.use(() => this.threePhase.canCommit(workOf(task), task.attempt, handler));
      case 'pre-commit':
        return this.threePhase.preCommit(key, handler);
      case 'do-commit':
        return this.threePhase.doCommit(key, handler);
      case 'redo':
        return this.work.use(() => this.threePhase.redo(workOf(task), handler));
    }
  }

  private setsOf(handler: BranchHandler): HandlerSets {
    const known = this.sets.get(handler);
    if (known !== undefined) return known;
    const { database, work, prepared, clock } = this;
    const twoPhase = new TwoPhaseSets({ database, handler, prepared, work, clock });
    const sets: HandlerSets = {
      apply: this.newQueue((branches) => work.use(() => handler.apply(database, branches))),
      try: this.newQueue((branches) => work.use(() => handler.try(database, branches))),
      // It may wait for a row of a prepared transaction, so it must leave the reserved connections to its decision.
      confirm: this.newQueue((branches) => work.useUrgently(() => handler.confirm(database, branches))),
      cancel: this.newQueue((branches) => work.use(() => handler.cancel(database, branches))),
      prepare: this.newQueue((branches) => work.use(() => twoPhase.prepare(branches)), maxPreparedBranches),
      twoPhase,
    };
    this.sets.set(handler, sets);
    return sets;
  }

  private newQueue<Item, Result>(
    work: (items: readonly Item[]) => Promise<readonly Result[]>,
    maxItems = maxBranches,
  ): SetQueue<Item, InSet<Result>> {
    return new SetQueue(
      async (items) => (await work(items)).map((result) => ({ result, setSize: items.length })),
      {
        clock: this.clock,
        maxItems,
        maxConcurrent: this.maxWorking,
        divide: (error, size) => this.divide(error, size),
      },
    );
  }

  private divide(error: unknown, size: number): readonly (readonly number[])[] | undefined {
    // A Problem means that the database is unavailable, and that the outcome may be unknown.
    if (error instanceof Problem) return undefined;
    if (error instanceof Disagreement) return withAlone(error.agrees);
    this.divided(error, size);
    // Halves would each wait for the locked row again, and delay all others.
    return hasSqlState(error, sqlState.lockNotAvailable) ? allAlone(size) : inHalves(size);
  }

  private async prepare(task: Task): Promise<Answer> {
    const { twoPhase, prepare } = this.setsOf(task.handler);
    // The prepared transaction holds the lock on its own fence row. A second run would wait for it.
    if (task.attempt > 1 && (await twoPhase.isPrepared(task.key))) return doneBefore;
    return (await prepare.add(workOf(task))).result;
  }

  private async commit(key: BranchKey, handler: BranchHandler): Promise<Answer> {
    const setSize = await this.setsOf(handler).twoPhase.decide(key, { abort: undefined });
    if (setSize !== undefined) return done('committed', true, setSize);
    // The transaction is not prepared. If its fence exists, it was committed before.
    const fence = await handler.find(this.database, key);
    if (fence === undefined && (await this.setsOf(handler).twoPhase.wasDivided(key))) {
      await this.setsOf(handler).confirm.add(key);
      return done('committed', true);
    }
    return fence?.state === 'applied' ? doneBefore : contradicted(fence);
  }

  private async abort(key: BranchKey, handler: BranchHandler, code: string): Promise<Answer> {
    const { twoPhase } = this.setsOf(handler);
    const setSize = await twoPhase.decide(key, { abort: code });
    if (setSize !== undefined) return done('aborted', true, setSize);
    // The abort passes the votes that wait. Its own may be among them, and would take locks for nothing.
    const answer = await this.work.useUrgently(async () =>
      (await twoPhase.isPrepared(key)) ? undefined : this.threePhase.abort(key, handler, code),
    );
    // The branch was prepared while the abort waited.
    if (answer === undefined) return this.abort(key, handler, code);
    if (answer.type !== 'invalid' || !(await twoPhase.undoAborted(key, code))) return answer;
    return done('aborted', true);
  }
}

/** Branches that vote yes stay together. Each of the others votes alone, so that its rejection becomes durable. */
function withAlone(agrees: readonly boolean[]): readonly (readonly number[])[] {
  const places = agrees.map((_, place) => place);
  const together = places.filter((place) => agrees[place] === true);
  const alone = places.filter((place) => agrees[place] !== true).map((place) => [place]);
  return together.length === 0 ? alone : [...alone, together];
}

function applied(did: 'applied' | 'tried', { result, setSize }: InSet<ApplyResult>): Answer {
  return result.result === 'applied'
    ? done(did, result.fresh, setSize)
    : { type: 'refused', code: result.code, did: `refused ${result.code}`, setSize };
}

function confirmed({ result: { fence, fresh }, setSize }: InSet<Change>): Answer {
  if (fence?.state === 'confirmed' || fence?.state === 'applied') return done('confirmed', fresh, setSize);
  return contradicted(fence);
}

function cancelled({ result: { fence, fresh }, setSize }: InSet<Change>): Answer {
  if (fence?.state === 'cancelled' || fence?.state === 'refused') return done('cancelled', fresh, setSize);
  return contradicted(fence);
}

function workOf({ key, action }: Task): BranchWork {
  if (action === undefined) throw new Error('A message without an action asks for work');
  return { ...key, action };
}
