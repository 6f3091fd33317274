import { batching } from '#service-kit/config/batching.js';
import { unauditedInitiator } from '#transactions/branches/branch.js';
import { fromLogged, toLogged } from '#transactions/branches/formats.js';
import { sleep, systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Count, Log } from '#transactions/runtime/observers.js';
import type { Sql } from '#database/postgres/sql.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import { UsualDuration } from '#transactions/runtime/usual-duration.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import type {
  CoordinatorLog,
  LoggedOutcome,
  LoggedTransaction,
  LogOnDisk,
} from '../domain/coordinator-log.js';
import {
  moveMark,
  readHistory,
  readMaxGid,
  readOne,
  readOpen,
  write,
  type LogRow,
  type RepairKind,
} from './log-statements.js';

interface Waiting {
  readonly gid: string;
  readonly kind: string;
  readonly body: string | null;
  readonly written: () => void;
}

interface LogParts {
  readonly sql: Sql;
  /** Term of the writing coordinator. */
  readonly term: number;
  /** True after a database failover, which may have lost decisions of this term. The log then stops writing. */
  readonly isOver?: () => boolean;
  /** Runs a write in the logging and tracing context of the transaction with this id. Default: no context. */
  readonly forRequest?: <Result>(id: string, write: () => Promise<Result>) => Promise<Result>;
  /** Called every `stalledAfterMs` while a write has not succeeded. */
  readonly stalled?: (() => void) | undefined;
  /** Called when the term has ended, and no more records can be written. */
  readonly termEnded: () => void;
  readonly metrics: { readonly logRecords: Count; readonly logWrites: Count };
  readonly logger: Log;
  /** Default: the system clock. */
  readonly clock?: Clock;
}

/** Maximum number of records in one write. */
const maxBatchSize = 256;
/**
 * How long a record that is not forced may stay buffered. The delay grows with the size of the previous batch, because
 * under load a forced write will soon flush the record anyway.
 */
const lazyMs = { perRecord: 20, max: 100 };
/**
 * A write counts as stalled after this time, which is well below the timeout after which a 3PC branch decides alone.
 */
const stalledAfterMs = 500;
const firstRetryMs = 100;
const maxRetryMs = 2_000;

/**
 * The coordinator's log in PostgreSQL, with group commit: records that arrive during a write are batched into the next
 * write, so many transactions share one flush. A failed write is retried without limit, because every decision must be
 * logged. Once the term has ended, nothing is written, and the promises of `append` never resolve.
 *
 * Without batching, each record has a write of its own. The writes still run one after the other, because recovery relies
 * on the order of the records.
 */
export class GroupCommitLog implements CoordinatorLog {
  readonly writeDuration = new UsualDuration();
  private waiting: Waiting[] = [];
  private writing = false;
  /** True if the buffered records must be written as soon as possible. */
  private isDue = false;
  private lazyMs = lazyMs.perRecord;
  private readonly clock: Clock;
  private cancelStall: (() => void) | undefined;
  private cancelLazy: (() => void) | undefined;
  /** Resolves when all records so far are on disk. */
  private allWritten = Promise.resolve();
  private hasTermEnded = false;
  /**
   * The resolvers of the pending `flushed` calls, which `end` calls when the term ends. `Promise.race` with one promise
   * for the end of the term would leak memory, because that promise would keep a callback for every call.
   */
  private readonly flushing = new Set<() => void>();

  constructor(private readonly parts: LogParts) {
    this.clock = parts.clock ?? systemClock;
  }

  append(transaction: Transaction, record: LogRecord, forced: boolean): Promise<void> {
    return this.write(transaction.gid, record.kind, bodyOf(transaction, record), forced);
  }

  appendRepair({ gid }: Transaction, kind: RepairKind, detail: string): Promise<void> {
    return this.write(gid, kind, JSON.stringify({ repair: detail }), true);
  }

  private write(gid: string, kind: string, body: string | null, forced: boolean): Promise<void> {
    this.allWritten = new Promise((written) => {
      if (this.hasTermEnded) return;
      this.waiting.push({ gid, kind, body, written });
      if (forced || !batching.isEnabled) this.writeSoon();
      else this.cancelLazy ??= this.clock.after(this.lazyMs, () => this.writeSoon());
    });
    return this.allWritten;
  }

  /** Resolves when all records appended so far are on disk, or when the term has ended. */
  async flushed(): Promise<void> {
    if (this.waiting.length > 0) this.writeSoon();
    if (this.hasTermEnded) return;
    await new Promise<void>((resolve) => {
      this.flushing.add(resolve);
      void this.allWritten.then(() => {
        this.flushing.delete(resolve);
        resolve();
      });
    });
  }

  /** Returns the open transactions. Records of a transaction without a begin record are ignored. */
  async readOpen(): Promise<LoggedTransaction[]> {
    const byGid = new Map<string, LogRow[]>();
    for (const row of await this.parts.sql.run(readOpen, [])) {
      const rows = byGid.get(row.gid);
      if (rows !== undefined) rows.push(row);
      else if (row.kind === 'begin') byGid.set(row.gid, [row]);
    }
    return [...byGid.values()].flatMap((rows) => toTransaction(rows) ?? []);
  }

  async readMaxGid(): Promise<string> {
    return (await this.parts.sql.run(readMaxGid, []))[0]?.gid ?? '';
  }

  async passEnded(): Promise<void> {
    const { sql, term, logger } = this.parts;
    try {
      await sql.run(moveMark, [term]);
    } catch (error) {
      logger.warn(
        { err: error },
        'the mark of the open transactions did not move; a takeover reads more records',
      );
    }
  }

  async read(gid: string): Promise<LoggedTransaction | undefined> {
    await this.flushed();
    const rows = await this.parts.sql.run(readOne, [gid]);
    return rows.every((row) => row.kind !== 'retired') ? toTransaction(rows) : undefined;
  }

  /**
   * Returns the outcome of a transaction, or undefined if it is open or unknown. Buffered records are flushed first.
   * Otherwise a transaction whose end record is still buffered could be started again, and be aborted.
   * @throws Error if the transaction is retired, so that only its initiator still knows the outcome
   */
  async outcomeOf(gid: string): Promise<LoggedOutcome | undefined> {
    await this.flushed();
    const rows = await this.parts.sql.run(readOne, [gid]);
    if (!rows.every((row) => row.kind !== 'retired'))
      return keptOutcome(
        gid,
        rows.filter((row) => row.kind !== 'retired'),
      );
    const has = (wanted: LogRow['kind']): boolean => rows.some(({ kind }) => kind === wanted);
    const aborted = rows.find(({ kind }) => kind === 'abort');
    if (aborted === undefined) return has('end') ? { outcome: 'committed' } : undefined;
    const ended = { outcome: 'aborted', code: aborted.body?.code ?? '' } as const;
    // No takeover continues a transaction without a begin record, so its abort counts even if a crash lost the end.
    if (!has('begin')) return { ...ended, presumed: true };
    return has('end') ? ended : undefined;
  }

  /** Schedules a write after the current turn of the event loop, so that all records of this turn share one batch. */
  private writeSoon(): void {
    this.isDue = true;
    if (this.writing) return;
    this.writing = true;
    this.clock.soon(() => void this.writeAll());
  }

  private async writeAll(): Promise<void> {
    while (this.isDue) {
      this.cancelLazy?.();
      this.cancelLazy = undefined;
      const group = this.waiting.splice(0, batching.isEnabled ? maxBatchSize : 1);
      this.isDue = this.waiting.length > 0;
      this.lazyMs = Math.min(lazyMs.max, group.length * lazyMs.perRecord);
      this.watchForStall();
      const startedAtMs = this.clock.nowMs();
      const isWritten = await this.writeGroup(group);
      this.writeDuration.add(this.clock.nowMs() - startedAtMs);
      this.cancelStall?.();
      if (!isWritten) return this.end();
      for (const { written } of group) written();
    }
    this.writing = false;
  }

  private watchForStall(): void {
    const { stalled } = this.parts;
    if (stalled === undefined) return;
    this.cancelStall = this.clock.after(stalledAfterMs, () => {
      stalled();
      this.watchForStall();
    });
  }

  private end(): void {
    this.hasTermEnded = true;
    this.waiting = [];
    for (const resolve of this.flushing) resolve();
    this.parts.termEnded();
  }

  /** Writes one batch, and retries until the write succeeds. Returns false if the term has ended. */
  private async writeGroup(group: readonly Waiting[]): Promise<boolean> {
    const { sql, term, isOver, metrics, logger, forRequest = withoutContext } = this.parts;
    const values = [
      group.map(({ gid }) => gid),
      group.map(({ kind }) => kind),
      group.map(({ body }) => body),
      term,
    ];
    for (let delayMs = firstRetryMs; ; delayMs = Math.min(maxRetryMs, delayMs * 2)) {
      if (isOver?.() === true) return false;
      try {
        const rows = await forRequest(group[0]?.gid ?? '', () => sql.run(write, values));
        if (rows.length === 0) return false;
        metrics.logRecords.inc({}, group.length);
        metrics.logWrites.inc({});
        return true;
      } catch (error) {
        logger.error({ err: error, records: group.length }, 'cannot write the transaction log; retrying');
        await sleep(this.clock, delayMs);
      }
    }
  }
}

function keptOutcome(gid: string, rows: readonly LogRow[]): LoggedOutcome {
  if (!rows.some(({ body }) => body?.isKept === true))
    throw new Error(`The transaction ${gid} has ended, and its records were deleted`);
  const aborted = rows.find(({ kind }) => kind === 'abort');
  return aborted === undefined
    ? { outcome: 'committed' }
    : { outcome: 'aborted', code: aborted.body?.code ?? '' };
}

function withoutContext<Result>(_id: string, write: () => Promise<Result>): Promise<Result> {
  return write();
}

/** Returns undefined if there are no rows. Without a begin record, as after a presumed abort, `branches` is empty. */
function toTransaction(rows: readonly LogRow[]): LoggedTransaction | undefined {
  const [first] = rows;
  if (first === undefined) return undefined;
  const { gid } = first;
  const { protocol = '2pc', branches = [], correlationId = gid } = first.body ?? {};
  const kinds = new Set(rows.map(({ kind }) => kind));
  const repair = kinds.has('repaired') ? 'repaired' : kinds.has('undoing') ? 'undoing' : undefined;
  return {
    transaction: { gid, protocol, branches: branches.map(fromLogged), correlationId },
    records: rows.flatMap((row) => toRecord(row) ?? []),
    ...(repair === undefined ? {} : { repair }),
  };
}

/** Returns the records that any term has written for a transaction, or undefined if there are none. */
export async function readLogOnDisk(sql: Sql, gid: string): Promise<LogOnDisk | undefined> {
  const rows = await sql.run(readHistory, [gid]);
  if (rows.length === 0) return undefined;
  const { protocol = '', branches = [] } = rows.find(({ kind }) => kind === 'begin')?.body ?? {};
  const records = rows.map(({ kind, body, term, logged_at: loggedAt }) => {
    const detail = body?.code ?? body?.repair ?? body?.diverged?.join(', ') ?? '';
    return { kind, detail, term, loggedAtMs: loggedAt.getTime() };
  });
  return { protocol, branches: branches.map(fromLogged), records };
}

function bodyOf({ protocol, branches, correlationId }: Transaction, record: LogRecord): string | null {
  if (record.kind === 'begin')
    return JSON.stringify({ protocol, branches: branches.map(toLogged), correlationId });
  // Keep this outcome forever. The retention job cannot read the records of an unaudited initiator, so it cannot check
  // whether the initiator has learned the outcome.
  if (record.kind === 'end' && branches[0]?.initiator === unauditedInitiator)
    return JSON.stringify({ isKept: true });
  if (record.kind === 'diverged') return JSON.stringify({ diverged: record.branches });
  return record.kind === 'abort' ? JSON.stringify({ code: record.code }) : null;
}

/** Returns undefined for the records of a repair, which the commit protocols do not know. */
function toRecord({ kind, body }: LogRow): LogRecord | undefined {
  if (kind === 'undoing' || kind === 'repaired') return undefined;
  if (kind === 'abort') return { kind, code: body?.code ?? '' };
  return kind === 'diverged' ? { kind, branches: body?.diverged ?? [] } : { kind };
}
