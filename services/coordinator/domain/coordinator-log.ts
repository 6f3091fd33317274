import type { LogRecord } from '#protocols/commit/messages.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { Transaction, TransactionLog } from '#transactions/runtime/transaction-runtime.js';

/** Records of a transaction in the log, in the order of writing. */
export interface LoggedTransaction {
  readonly transaction: Transaction;
  readonly records: readonly LogRecord[];
  /** Progress of the repair after a divergence. */
  readonly repair?: 'undoing' | 'repaired';
}

/** A log record in the form in which it is shown to an operator. */
export interface RecordOnDisk {
  readonly kind: string;
  /** The code of an abort, the diverged branches, or the result of a repair. */
  readonly detail: string;
  readonly term: number;
  readonly loggedAtMs: number;
}

export interface LogOnDisk {
  /** Empty without a begin record, as is `branches`. */
  readonly protocol: Transaction['protocol'] | '';
  readonly branches: readonly Branch[];
  readonly records: RecordOnDisk[];
}

/**
 * The outcome of a transaction according to the log. `presumed` means that the abort was logged without a begin record,
 * for example in reply to a branch in doubt. The other branches have then not been told about the abort.
 */
export type LoggedOutcome = { outcome: 'committed' } | { outcome: 'aborted'; code: string; presumed?: true };

/** The transaction log, as the coordinator of one term reads and writes it. */
export interface CoordinatorLog extends TransactionLog {
  /** The usual duration of a write. A log in memory has no duration. */
  readonly writeDuration?: { readonly ms: number };
  /** Returns the transactions that have a begin record, but no end record. */
  readOpen(): Promise<LoggedTransaction[]>;
  /** Returns the highest gid that was ever logged, or an empty string if the log is empty. */
  readMaxGid(): Promise<string>;
  /** Stores a checkpoint, so that the next `readOpen` skips the transactions that have ended. Never throws. */
  passEnded(): Promise<void>;
  /** Returns a transaction with all records appended before this call, or undefined if the transaction is unknown. */
  read(gid: string): Promise<LoggedTransaction | undefined>;
  /**
   * Appends a record of a repair, and resolves when it is on disk. `append` takes only the commit protocols' records.
   */
  appendRepair(transaction: Transaction, kind: 'undoing' | 'repaired', detail: string): Promise<void>;
  outcomeOf(gid: string): Promise<LoggedOutcome | undefined>;
  /** Resolves when all records appended so far are on disk, or when the term has ended. */
  flushed(): Promise<void>;
}
