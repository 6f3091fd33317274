import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { RepairPlan } from '#protocols/commit/repair-decision.js';
import { undoneCode, type RepairPhase } from '#transactions/participant/branch-message.js';
import { sleep, systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { CoordinatorLog } from './coordinator-log.js';
import { decisionOf } from './in-doubt.js';

export type RepairResult =
  /** The branches that had not committed were executed again, so the whole transaction is now committed. */
  | 'committed'
  /** All branches were undone, because the transaction had to abort or because a branch could not be executed again. */
  | 'undone'
  /** The first change of the plan has failed, so nothing has changed. */
  | 'not-begun'
  /** A later change of the plan has failed. The caller reads the books to learn what is left. */
  | 'stopped'
  | 'nothing-to-repair'
  | 'unknown-transaction';

export type { RepairPhase };

/** What the initiator knows about a transaction for which the records of the services disagree. */
export interface Mismatch {
  readonly isConfirmed: boolean;
  /** The transaction with its branches, or undefined if the initiator has lost its record of it. */
  readonly transaction: Transaction | undefined;
  /** True if the caller has compared both fields with the log and the books. They then take precedence over the log. */
  readonly isRehearsed?: boolean | undefined;
  /** The order of the changes, as the caller has rehearsed it. */
  readonly plan?: RepairPlan | undefined;
}

/** Sends a repair message to a branch. Delivery is not guaranteed, so the repair retries. */
export interface RepairSender {
  sendRepair(transaction: Transaction, branch: number, phase: RepairPhase, code: string): void;
}

interface RepairParts {
  readonly log: CoordinatorLog;
  readonly sender: RepairSender;
  readonly isOpen: (gid: string) => boolean;
  readonly trace: Trace;
  readonly logger: Log;
  /** Default: the system clock. */
  readonly clock?: Clock;
}

type RepairAnswer = 'done' | 'refused' | 'unproven';

/** A repair message that has been sent, and has not been answered yet. */
interface Asking {
  readonly branch: number;
  readonly phase: RepairPhase;
  /** Called with the participant's answer, or with undefined if no answer has arrived in time. */
  readonly answered: (answer: RepairAnswer | undefined) => void;
}

const askAgainMs = 500;
/** After 30 s without a response, the repair ends with an error, and can be requested again. */
const maxAttempts = 60;
/**
 * How many times a repair waits `askAgainMs` for an open transaction to end. The total is longer than the transaction's
 * longest backoff, so the transaction retries at least once in that time.
 */
const maxPausesForEnd = 6;

/**
 * Gives all branches of a transaction the same outcome, by sending them `redo` or `undo`, one branch at a time.
 *
 * `transaction repair` sends a plan, which it has rehearsed in one direction. The coordinator never leaves that
 * direction: if a branch refuses, it stops. Without a plan, as in the simulation, the log decides the direction, and a
 * refused `redo` makes the coordinator undo all branches.
 *
 * An interrupted repair can safely be repeated. Redo and undo are idempotent, an undone branch refuses a late `redo`,
 * and the end of the repair is logged only after all branches have answered.
 */
export class Repairs {
  private readonly running = new Map<string, Promise<RepairResult>>();
  private readonly asking = new Map<string, Asking>();
  private readonly clock: Clock;
  private isClosed = false;

  constructor(private readonly parts: RepairParts) {
    this.clock = parts.clock ?? systemClock;
  }

  /**
   * Starts a repair, or joins the running repair of this transaction. The repair continues if the caller disconnects.
   */
  repair(gid: string, mismatch?: Mismatch): Promise<RepairResult> {
    return this.running.getOrInsertComputed(gid, () =>
      this.run(gid, mismatch).finally(() => this.running.delete(gid)),
    );
  }

  receive(gid: string, branch: number, phase: RepairPhase, answer: RepairAnswer): void {
    const asking = this.asking.get(gid);
    if (asking?.phase === phase && asking.branch === branch) asking.answered(answer);
  }

  close(): void {
    this.isClosed = true;
    for (const { answered } of this.asking.values()) answered(undefined);
  }

  private async run(gid: string, mismatch: Mismatch | undefined): Promise<RepairResult> {
    const { log, isOpen } = this.parts;
    // Wait for an open transaction to end, because a divergence is logged only then.
    for (let pause = 0; pause < maxPausesForEnd && isOpen(gid); pause += 1)
      await sleep(this.clock, askAgainMs);
    const found = await log.read(gid);
    const transaction = transactionToRepair(found, mismatch);
    if (transaction === undefined) return 'unknown-transaction';
    const phase = isOpen(gid) ? undefined : chooseDirection(transaction, found, mismatch);
    if (phase === undefined) return 'nothing-to-repair';
    // A repair that has begun to undo never turns forward again.
    const isUndoing = found?.repair === 'undoing';
    if (mismatch?.plan !== undefined)
      return phase === 'redo' && isUndoing
        ? 'not-begun'
        : this.follow(transaction, phase, mismatch.plan, isUndoing);
    if (phase === 'redo' && !isUndoing && (await this.redoAll(transaction)))
      return this.end(transaction, 'redo');
    if (!isUndoing) await this.logRepair(transaction, 'undoing', undoneCode);
    for (const branch of branchesOf(transaction, 'undo')) {
      if ((await this.askIfProven(transaction, branch, 'undo')) === 'refused')
        throw new Error(`The repair has stopped: branch ${branch} cannot be undone`);
    }
    return this.end(transaction, 'undo');
  }

  /** Makes the changes that can fail first, while the repair can still turn back. */
  private async follow(
    transaction: Transaction,
    phase: RepairPhase,
    { fallibleBranches, changesStatus, restoredBranches }: RepairPlan,
    isUndoing: boolean,
  ): Promise<RepairResult> {
    for (const branch of restoredBranches) await this.ask(transaction, branch, 'redo', undoneCode);
    if (restoredBranches.length > 0) return 'stopped';
    const changed: number[] = [];
    for (const branch of fallibleBranches) {
      if ((await this.ask(transaction, branch, phase)) !== 'done') {
        for (const earlier of changesStatus ? changed.toReversed() : [])
          await this.ask(transaction, earlier, phase === 'undo' ? 'redo' : 'undo', undoneCode);
        return changed.length === 0 ? 'not-begun' : 'stopped';
      }
      changed.push(branch);
    }
    if (phase === 'undo' && !isUndoing) await this.logRepair(transaction, 'undoing', undoneCode);
    for (const branch of branchesOf(transaction, phase))
      if (!changed.includes(branch) && (await this.ask(transaction, branch, phase)) !== 'done')
        return 'stopped';
    return this.end(transaction, phase);
  }

  private async end(transaction: Transaction, phase: RepairPhase): Promise<RepairResult> {
    const result = phase === 'redo' ? 'committed' : 'undone';
    await this.logRepair(transaction, 'repaired', result);
    const { gid } = transaction;
    if (result === 'committed')
      this.parts.logger.info({ gid }, 'committed all branches of a diverged transaction');
    else this.parts.logger.warn({ gid }, 'undid all branches of a diverged transaction');
    return result;
  }

  private async logRepair(
    transaction: Transaction,
    kind: 'undoing' | 'repaired',
    detail: string,
  ): Promise<void> {
    const { gid, correlationId } = transaction;
    await this.parts.log.appendRepair(transaction, kind, detail);
    this.parts.trace.record(gid, correlationId, {
      kind: 'logged',
      record: `${kind} ${detail}`,
      forced: true,
    });
  }

  /** Redoes the branches in order. Stops and returns false if a branch refuses. */
  private async redoAll(transaction: Transaction): Promise<boolean> {
    for (const branch of transaction.branches.keys())
      if ((await this.askIfProven(transaction, branch, 'redo')) === 'refused') return false;
    return true;
  }

  private async askIfProven(
    transaction: Transaction,
    branch: number,
    phase: RepairPhase,
  ): Promise<RepairAnswer> {
    const answer = await this.ask(transaction, branch, phase);
    if (answer !== 'unproven') return answer;
    throw new Error(
      `The repair has stopped: the ledger of branch ${branch} does not prove what has happened`,
    );
  }

  /** Sends `redo` or `undo` to a branch, and retries until the branch answers. Throws after `maxAttempts`. */
  private async ask(
    transaction: Transaction,
    branch: number,
    phase: RepairPhase,
    code = phase === 'undo' ? undoneCode : '',
  ): Promise<RepairAnswer> {
    const { gid } = transaction;
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      if (this.isClosed)
        throw new Error('The repair was cut off: this coordinator is no longer the active one');
      let cancel = (): void => undefined;
      const answer = await new Promise<RepairAnswer | undefined>((answered) => {
        this.asking.set(gid, { branch, phase, answered });
        cancel = this.clock.after(askAgainMs, () => answered(undefined));
        this.parts.sender.sendRepair(transaction, branch, phase, code);
      });
      cancel();
      this.asking.delete(gid);
      if (answer !== undefined) return answer;
    }
    throw new Error(`The repair has stopped: branch ${branch} does not respond to ${phase}`);
  }
}

type Logged = Awaited<ReturnType<CoordinatorLog['read']>>;

/** Only the begin record lists the branches. If the log has lost that record, the initiator's list counts. */
function transactionToRepair(found: Logged, mismatch: Mismatch | undefined): Transaction | undefined {
  if (mismatch === undefined) return found?.transaction;
  const followsLog =
    mismatch.isRehearsed !== true && found?.records.some(({ kind }) => kind === 'begin') === true;
  const transaction = (followsLog ? undefined : mismatch.transaction) ?? found?.transaction;
  return transaction?.branches.length === 0 ? undefined : transaction;
}

/** Returns undefined if there is nothing to repair. */
function chooseDirection(
  { protocol }: Transaction,
  found: Logged,
  mismatch: Mismatch | undefined,
): RepairPhase | undefined {
  const { records = [], repair } = found ?? {};
  const isDiverged = repair !== 'repaired' && records.some(({ kind }) => kind === 'diverged');
  const logSaysCommit =
    isDiverged && mismatch?.isRehearsed !== true && decisionOf(records)?.outcome === 'committed';
  // The books disagree, although the protocol has finished. So a failover or a faulty release has lost work.
  if (mismatch !== undefined && commitProtocols[protocol].recovers) {
    if (mismatch.transaction === undefined) return 'undo';
    return mismatch.isConfirmed || logSaysCommit ? 'redo' : 'undo';
  }
  if (!isDiverged) return undefined;
  return logSaysCommit ? 'redo' : 'undo';
}

/** Returns the numbers of all branches: in their original order for `redo`, and in reverse order for `undo`. */
function branchesOf({ branches }: Transaction, phase: RepairPhase): number[] {
  return phase === 'redo' ? [...branches.keys()] : [...branches.keys()].toReversed();
}
