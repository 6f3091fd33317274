import type { FieldError } from '#contract/errors/problem.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { Branch } from '#transactions/branches/branch.js';
import { defectOf } from '#transactions/branches/formats.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import { GroupStart } from '#transactions/runtime/group-start.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { Ending, Transaction, TransactionRuntime } from '#transactions/runtime/transaction-runtime.js';
import type { InDoubt } from './in-doubt.js';
import type { Mismatch, RepairResult, Repairs } from './repair.js';
import { isRefusal, overloadedCode, type RefusalCode } from '#protocols/commit/messages.js';
import { invalidPayloadCode } from '#protocols/commit/phases.js';
import type { CoordinatorLog } from './coordinator-log.js';

/** Why a branch cannot be sent. */
export interface Undeliverable {
  /** `unavailable` is temporary: the branch's participant has not announced its actions yet. */
  readonly code: RefusalCode | 'unavailable';
  readonly detail: string;
}

/** The result of a request. `overloaded` and `unavailable` are not decisions: a retry may still run the transaction. */
export type Execution = Ending | 'overloaded' | 'unavailable';

/** The parts of a coordinator during one term. */
export interface Term {
  readonly number: number;
  readonly log: CoordinatorLog;
  readonly runtime: TransactionRuntime;
  readonly inDoubt: InDoubt;
  readonly repairs: Repairs;
  readonly channels: {
    ready(): Promise<void>;
    whyUndeliverable(branch: Branch): Undeliverable | undefined;
    checkPayload(branch: Branch): Promise<readonly FieldError[] | undefined>;
    close(): void;
  };
}

/** Turns the handling of requests on when this coordinator becomes active, and off when its term ends. */
interface RequestIntake {
  resume(): void;
  suspend(): void;
}

/** How long a shutdown waits for buffered log records. Losing them is safe, because no reply has depended on them. */
const settleMs = 1_000;

/** The interval between checkpoints of the log. A checkpoint limits how much of the log a takeover has to read. */
const passEndedEveryMs = 10_000;

/**
 * Executes transactions while this process is the active coordinator. It recovers the open transactions from the log
 * when a term starts, and abandons them to the next coordinator when the term ends.
 */
export class ActiveCoordinator {
  private term: Term | undefined;
  /** The term that ended last. `settle` flushes its log. */
  private left: Term | undefined;
  /** The highest gid that earlier terms have logged. So no earlier term has logged a transaction with a higher gid. */
  private maxEarlierGid = '';
  private readonly starts: GroupStart;
  private cancelPassing = (): void => undefined;

  constructor(
    private readonly open: (term: number) => Term,
    private readonly intake: RequestIntake,
    private readonly logger: Log,
    private readonly clock: Clock = systemClock,
  ) {
    this.starts = new GroupStart(clock, () => this.term?.log.writeDuration?.ms ?? 0);
  }

  /** The number of the current term, or undefined while this process is a standby. */
  get termNumber(): number | undefined {
    return this.term?.number;
  }

  /** Starts a term. New requests are accepted only after the open transactions have been recovered from the log. */
  async enter(number: number): Promise<void> {
    const term = this.open(number);
    this.term = term;
    const [open, maxGid] = await Promise.all([
      term.log.readOpen(),
      term.log.readMaxGid(),
      term.channels.ready(),
    ]);
    if (this.term !== term) return;
    this.maxEarlierGid = maxGid;
    for (const { transaction, records } of open) term.runtime.recover(transaction, records, number);
    if (open.length > 0) this.logger.info({ transactions: open.length }, 'recovered open transactions');
    term.inDoubt.begin();
    this.passEndedLater(term);
    this.intake.resume();
  }

  leave(): void {
    const { term } = this;
    if (term === undefined) return;
    this.term = undefined;
    this.cancelPassing();
    this.left = term;
    this.intake.suspend();
    term.runtime.drop();
    term.repairs.close();
    term.channels.close();
  }

  async settle(): Promise<void> {
    let cancel = (): void => undefined;
    const inTime = new Promise<void>((resolve) => (cancel = this.clock.after(settleMs, resolve)));
    await Promise.race([this.left?.log.flushed(), inTime]);
    cancel();
  }

  /**
   * Runs a transaction to its end. A request for a transaction that is already open waits for it, and a request for a
   * transaction that has ended gets the recorded outcome.
   * @param resumed true if the caller may have requested this transaction before
   */
  execute(transaction: Transaction, resumed: boolean): Promise<Execution> {
    const { term } = this;
    if (term === undefined) return Promise.resolve('dropped');
    return this.starts.run(() => this.executeNow(term, transaction, resumed));
  }

  /**
   * There must be no `await` between the last check that the transaction is unknown and its start or refusal. Otherwise
   * a concurrent request could finish the transaction in between, and it would be decided twice.
   */
  private async executeNow(term: Term, transaction: Transaction, resumed: boolean): Promise<Execution> {
    const { gid } = transaction;
    const { log, runtime, inDoubt } = term;
    while (this.term === term && !runtime.isOpen(gid) && (resumed || this.mayBeLogged(term, gid))) {
      await inDoubt.settled(gid);
      const decided = await log.outcomeOf(gid);
      if (decided?.outcome === 'aborted' && decided.presumed === true && !isRefusal(decided.code))
        return abortAll(term, transaction, decided.code);
      if (decided !== undefined) return decided;
      // During the read, another request may have refused the transaction, or a participant's inquiry may have caused a
      // presumed abort. `inDoubt` then knows the transaction, and the loop reads the log again.
      if (!inDoubt.knows(gid)) break;
    }
    if (this.term !== term) return 'dropped';
    const obstacle = runtime.knows(gid) ? undefined : findUndeliverable(term, transaction);
    if (obstacle !== undefined) {
      this.logger.error({ gid, code: obstacle.code }, `cannot begin a transaction: ${obstacle.detail}`);
      return obstacle.code === 'unavailable' ? obstacle.code : inDoubt.refuse(transaction, obstacle.code);
    }
    const ending = runtime.execute(transaction, resumed);
    // A refusal promises the caller that the transaction had no effect. Never refuse a resumed transaction, because its
    // client has already been told that it is pending. Never refuse under a protocol without a log either, because an
    // earlier coordinator may already have run a retry of this request without leaving a record. In both cases answer
    // `overloaded`, so that the caller tries again later.
    const mayRefuse = !resumed && commitProtocols[transaction.protocol].recovers;
    return ending === 'overloaded' && mayRefuse ? inDoubt.refuse(transaction, overloadedCode) : ending;
  }

  /**
   * True if the log may already have this transaction, and must be read before the transaction starts. This can happen
   * even for a first request, because a retry may have overtaken it.
   */
  private mayBeLogged({ runtime, inDoubt }: Term, gid: string): boolean {
    return (
      gid <= this.maxEarlierGid ||
      runtime.mayHaveForgotten(gid) ||
      inDoubt.knows(gid) ||
      inDoubt.mayHaveForgotten(gid)
    );
  }

  private passEndedLater(term: Term): void {
    this.cancelPassing = this.clock.after(passEndedEveryMs, () => {
      void term.log.passEnded();
      this.passEndedLater(term);
    });
  }

  /** Returns the errors in a payload. Undefined if this process is a standby, or the participant does not respond. */
  async checkPayload(branch: Branch): Promise<readonly FieldError[] | undefined> {
    return this.term?.channels.checkPayload(branch);
  }

  /** Repairs a diverged transaction. Returns `standby` if this process is not the active coordinator. */
  repair(gid: string, mismatch?: Mismatch): Promise<RepairResult> | 'standby' {
    return this.term?.repairs.repair(gid, mismatch) ?? 'standby';
  }
}

function findUndeliverable({ channels }: Term, { branches }: Transaction): Undeliverable | undefined {
  for (const branch of branches) {
    const undeliverable = channels.whyUndeliverable(branch);
    if (undeliverable !== undefined) return undeliverable;
    const detail = defectOf(branch);
    if (detail !== undefined) return { code: invalidPayloadCode, detail };
  }
  return undefined;
}

/**
 * Sends a presumed abort to every branch. The log has no begin record that lists the branches, so they are taken from
 * the caller's request.
 */
function abortAll(
  { runtime, number }: Term,
  transaction: Transaction,
  code: string,
): Promise<Ending> | 'overloaded' {
  runtime.recover(transaction, [{ kind: 'begin' }, { kind: 'abort', code }], number);
  return runtime.execute(transaction);
}
