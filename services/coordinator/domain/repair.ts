import { commitProtocols } from '#protocols/commit/catalogue.js';
import { undoneCode, type RepairPhase } from '#transactions/participant/branch-message.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { CoordinatorLog } from './active-coordinator.js';
import { decisionOf } from './in-doubt.js';

export type RepairResult =
  /** The missing branches have done their work. */
  | 'committed'
  /** A missing branch was rejected, so the others were undone. */
  | 'undone'
  | 'nothing-to-repair'
  | 'unknown-transaction';

export type { RepairPhase };

/** The books of the services disagree about a transaction. This is what its initiator knows of it. */
export interface Mismatch {
  readonly isConfirmed: boolean;
  /** Undefined if the initiator has lost its record. */
  readonly transaction: Transaction | undefined;
}

/** Sends a message to a branch, and may lose it. */
export interface RepairSender {
  sendRepair(transaction: Transaction, branch: number, phase: RepairPhase, code: string): void;
}

interface RepairParts {
  readonly log: CoordinatorLog;
  readonly sender: RepairSender;
  readonly isOpen: (gid: string) => boolean;
  readonly trace: Trace;
  readonly logger: Log;
  /** Default: the system's. */
  readonly clock?: Clock;
}

type RepairAnswer = 'done' | 'refused';

/** The message of a repair that waits for its response. */
interface Asking {
  readonly branch: number;
  readonly phase: RepairPhase;
  /** Undefined: no response has arrived in time. */
  readonly answered: (answer: RepairAnswer | undefined) => void;
}

const askAgainMs = 500;
/** After 30 s without a response, the repair ends with an error, and can be requested again. */
const maxAttempts = 60;
/** Pauses of `askAgainMs` for an open transaction to end. Together they exceed its longest pause between retries. */
const maxPausesForEnd = 6;

/**
 * Repairs a diverged transaction, so that all its branches end in the same way. It first goes forward, and redoes
 * one branch after the other. So a branch runs only after those that precede it. If a branch refuses, the repair
 * undoes all of them in reverse order. A message has no effect on a branch in the right state. The change of
 * direction is logged before the first undo, and the end after all responses. So an interrupted repair can be repeated.
 *
 * The log has no record of a branch that was lost by a failover of one of several clusters, or by a bug in its
 * participant. The caller then reports a `Mismatch`.
 */
export class Repairs {
  private readonly running = new Map<string, Promise<RepairResult>>();
  private readonly asking = new Map<string, Asking>();
  private readonly clock: Clock;
  private isClosed = false;

  constructor(private readonly parts: RepairParts) {
    this.clock = parts.clock ?? systemClock;
  }

  /** Continues if the caller is gone. Concurrent callers share one repair. */
  repair(gid: string, mismatch?: Mismatch): Promise<RepairResult> {
    let running = this.running.get(gid);
    if (running === undefined) {
      running = this.run(gid, mismatch).finally(() => this.running.delete(gid));
      this.running.set(gid, running);
    }
    return running;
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
    const { log, isOpen, logger } = this.parts;
    // A divergence is logged at the end of its transaction.
    for (let pause = 0; pause < maxPausesForEnd && isOpen(gid); pause += 1)
      await new Promise<void>((resolve) => this.clock.after(askAgainMs, resolve));
    const found = await log.read(gid);
    const { records = [], repair } = found ?? {};
    // Only the begin record has the branches.
    const isComplete = records.some(({ kind }) => kind === 'begin');
    const transaction = (isComplete ? undefined : mismatch?.transaction) ?? found?.transaction;
    if (transaction === undefined || (mismatch !== undefined && transaction.branches.length === 0))
      return 'unknown-transaction';
    const isDiverged = repair !== 'repaired' && records.some(({ kind }) => kind === 'diverged');
    const isLost = mismatch !== undefined && commitProtocols[transaction.protocol].recovers;
    if (isOpen(gid) || !(isDiverged || isLost)) return 'nothing-to-repair';
    const isCommitted = isDiverged && decisionOf(records)?.outcome === 'committed';
    const goesForward = isLost
      ? mismatch.transaction !== undefined && (isCommitted || mismatch.isConfirmed)
      : isCommitted;
    if (repair !== 'undoing' && goesForward && (await this.redoAll(transaction))) {
      await this.logRepair(transaction, 'repaired', 'committed');
      logger.info({ gid }, 'committed all branches of a diverged transaction');
      return 'committed';
    }
    if (repair !== 'undoing') await this.logRepair(transaction, 'undoing', undoneCode);
    for (const branch of [...transaction.branches.keys()].reverse()) {
      if ((await this.ask(transaction, branch, 'undo')) === 'refused')
        throw new Error(`The repair has stopped: branch ${branch} cannot be undone`);
    }
    await this.logRepair(transaction, 'repaired', 'undone');
    logger.warn({ gid }, 'undid all branches of a diverged transaction');
    return 'undone';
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

  /** False as soon as a branch refuses. */
  private async redoAll(transaction: Transaction): Promise<boolean> {
    for (const branch of transaction.branches.keys())
      if ((await this.ask(transaction, branch, 'redo')) === 'refused') return false;
    return true;
  }

  /** Sends the phase to a branch until it responds. */
  private async ask(transaction: Transaction, branch: number, phase: RepairPhase): Promise<RepairAnswer> {
    const { gid } = transaction;
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      if (this.isClosed)
        throw new Error('The repair was cut off: this coordinator is no longer the active one');
      let cancel = (): void => undefined;
      const answer = await new Promise<RepairAnswer | undefined>((answered) => {
        this.asking.set(gid, { branch, phase, answered });
        cancel = this.clock.after(askAgainMs, () => answered(undefined));
        this.parts.sender.sendRepair(transaction, branch, phase, phase === 'undo' ? undoneCode : '');
      });
      cancel();
      this.asking.delete(gid);
      if (answer !== undefined) return answer;
    }
    throw new Error(`The repair has stopped: branch ${branch} does not respond to ${phase}`);
  }
}
