import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { Branch } from '#transactions/branches/branch.js';
import { defectOf } from '#transactions/branches/formats.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import { GroupStart } from '#transactions/runtime/group-start.js';
import type { Log } from '#transactions/runtime/observers.js';
import type {
  Ending,
  Transaction,
  TransactionLog,
  TransactionRuntime,
} from '#transactions/runtime/transaction-runtime.js';
import type { InDoubt } from './in-doubt.js';
import type { Mismatch, RepairResult, Repairs } from './repair.js';
import {
  invalidPayloadCode,
  isRefusal,
  overloadedCode,
  type LogRecord,
  type RefusalCode,
} from '#protocols/commit/messages.js';

/** Records of a transaction in the log, in the order of writing. */
export interface LoggedTransaction {
  readonly transaction: Transaction;
  readonly records: readonly LogRecord[];
  /** Progress of the repair after a divergence. */
  readonly repair?: 'undoing' | 'repaired';
}

/** A record on disk. */
export interface RecordOnDisk {
  readonly kind: string;
  /** The code of an abort, the diverged branches, or the result of a repair. */
  readonly detail: string;
  readonly term: number;
  readonly loggedAtMs: number;
}

/**
 * Outcome of a transaction. `presumed`: it was aborted because of a branch in doubt, without any other
 * record. So its other branches do not know it yet.
 */
export type LoggedOutcome = { outcome: 'committed' } | { outcome: 'aborted'; code: string; presumed?: true };

/** The log of one term's coordinator. */
export interface CoordinatorLog extends TransactionLog {
  /** The transactions that have not ended. */
  readOpen(): Promise<LoggedTransaction[]>;
  /** The highest gid in the log; empty if the log is. */
  readMaxGid(): Promise<string>;
  /** Moves the start of the next `readOpen` past ended transactions. Does not throw. */
  passEnded(): Promise<void>;
  /** Includes all records appended before; undefined for an unknown transaction. */
  read(gid: string): Promise<LoggedTransaction | undefined>;
  /**
   * Writes a record of a repair, which is on disk when the promise resolves. LogRecord has only those of the
   * protocols.
   */
  appendRepair(transaction: Transaction, kind: 'undoing' | 'repaired', detail: string): Promise<void>;
  outcomeOf(gid: string): Promise<LoggedOutcome | undefined>;
  /** Resolves when all records are on disk, or can never be. */
  flushed(): Promise<void>;
}

/** Why a branch cannot be sent. */
export interface Undeliverable {
  /** `unavailable`: its participant has not announced its actions yet. */
  readonly code: RefusalCode | 'unavailable';
  readonly detail: string;
}

/** `overloaded` and `unavailable` decide nothing: a later request may run the transaction. */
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
    close(): void;
  };
}

/** Accepts requests while this coordinator is active. */
interface RequestIntake {
  resume(): void;
  suspend(): void;
}

/** Maximum wait for the last records when a coordinator hands over. No caller depends on them. */
const settleMs = 1_000;

/** Interval at which the start of the log for a takeover moves past ended transactions. */
const passEndedEveryMs = 10_000;

/**
 * The coordinator during its terms: recovers open transactions at the start, and abandons them at the end.
 */
export class ActiveCoordinator {
  private term: Term | undefined;
  private left: Term | undefined;
  /** Earlier terms have logged no transaction with a higher gid. */
  private maxEarlierGid = '';
  private readonly starts: GroupStart;
  private cancelPassing = (): void => undefined;

  constructor(
    private readonly open: (term: number) => Term,
    private readonly intake: RequestIntake,
    private readonly logger: Log,
    private readonly clock: Clock = systemClock,
  ) {
    this.starts = new GroupStart(clock);
  }

  /** Undefined while another coordinator is active. */
  get termNumber(): number | undefined {
    return this.term?.number;
  }

  /** Recovers open transactions before it accepts new ones. */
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
   * Runs a transaction to its end, joins it if it is open, or returns its outcome. `resumed`: it may have
   * been requested before.
   */
  execute(transaction: Transaction, resumed: boolean): Promise<Execution> {
    const { term } = this;
    if (term === undefined) return Promise.resolve('dropped');
    return this.starts.run(() => this.executeNow(term, transaction, resumed));
  }

  /** Starts or refuses the transaction in the same turn as its last check. Otherwise it may end in between. */
  private async executeNow(term: Term, transaction: Transaction, resumed: boolean): Promise<Execution> {
    const { gid } = transaction;
    const { log, runtime, inDoubt } = term;
    while (this.term === term && !runtime.isOpen(gid) && (resumed || this.mayBeLogged(term, gid))) {
      await inDoubt.settled(gid);
      const decided = await log.outcomeOf(gid);
      if (decided?.outcome === 'aborted' && decided.presumed === true && !isRefusal(decided.code))
        return abortAll(term, transaction, decided.code);
      if (decided !== undefined) return decided;
      // The transaction may have been refused, or aborted because of a branch in doubt, while the log was read.
      if (!inDoubt.knows(gid)) break;
    }
    if (this.term !== term) return 'dropped';
    const obstacle = runtime.knows(gid) ? undefined : findUndeliverable(term, transaction);
    if (obstacle !== undefined) {
      this.logger.error({ gid, code: obstacle.code }, `cannot begin a transaction: ${obstacle.detail}`);
      return obstacle.code === 'unavailable' ? obstacle.code : inDoubt.refuse(transaction, obstacle.code);
    }
    const ending = runtime.execute(transaction, resumed);
    // A refusal promises that nothing was done. The client of a resumed transaction has been told that it is pending.
    // And without a log, nothing shows whether a retry has overtaken this request at an earlier coordinator. These two
    // stay unknown, and wait for room.
    const mayRefuse = !resumed && commitProtocols[transaction.protocol].recovers;
    return ending === 'overloaded' && mayRefuse ? inDoubt.refuse(transaction, overloadedCode) : ending;
  }

  /** Even the first request for a transaction can arrive after its end, if a retry has overtaken it. */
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

  /** Repairs a diverged transaction; `standby`: another coordinator can. */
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
 * The log has no branches of the transaction, but the caller sends them. Each is told that the transaction
 * was aborted.
 */
function abortAll(
  { runtime, number }: Term,
  transaction: Transaction,
  code: string,
): Promise<Ending> | 'overloaded' {
  runtime.recover(transaction, [{ kind: 'begin' }, { kind: 'abort', code }], number);
  return runtime.execute(transaction);
}
