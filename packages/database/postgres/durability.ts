import { Problem } from '#contract/errors/problem.js';
import { confirmEarlierWrites } from './confirm-earlier-writes.js';
import type { Members } from './members.js';
import { SharedQuery } from './shared-query.js';
import type { Session, Sql, Statement } from './sql.js';

/** The three ways to reach a primary. */
export interface PrimaryAccess extends Sql {
  /** Runs a command without parameters, and returns its command tag. `name` is its label in the metrics. */
  command(name: string, text: string): Promise<string>;
  /** Reserves a connection for `work`. After an error, its transaction is rolled back. */
  session<T>(work: (session: Session) => Promise<T>): Promise<T>;
}

/** What this process knows about the replicas. */
export interface Replication {
  readonly members: Pick<Members, 'epoch' | 'synchronous'>;
  /** True if no replica is connected that could confirm a write. */
  lacksReplica(): boolean;
}

/** Errors of the database client. They tell the caller nothing about the data. */
const silentCodes = new Set(['no-primary', 'upstream-unavailable', 'write-unconfirmed']);

/**
 * Enforces the guarantee of the synchronous modes: a result leaves this class only when a synchronous replica has all the
 * data that it is based on. `Database` sends every statement through here.
 *
 * PostgreSQL waits for the replica only when a transaction has written. But a primary also shows commits that no replica
 * has: after a cancelled wait, and after a restart. A retry that finds such a commit writes nothing, and would report
 * success for data that a failover can lose. So every result and every SQL error is followed by an empty write, whose
 * commit waits for all earlier commits. Concurrent callers share one empty write.
 *
 * A statement can prove that it needs no empty write, with `hasWritten` or `writersOf`. A statement without such a proof
 * is slower, but never unsafe.
 */
export class Durability implements PrimaryAccess {
  private readonly emptyWrite = new SharedQuery(() => this.sendEmptyWrite());
  /** A replica has all transactions whose id is below `xid`. A failover can reuse ids, so this holds in one epoch only. */
  private confirmed: { readonly epoch: number; readonly xid: number } | undefined;

  constructor(
    private readonly primary: PrimaryAccess,
    private readonly replication: Replication,
  ) {}

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    if (!this.isSynchronous) return this.primary.run(statement, values);
    return this.confirm(
      () => this.primary.run(statement, values),
      (rows) => statement.hasWritten?.(rows) === true || this.showsConfirmedRows(statement, rows),
    );
  }

  command(name: string, text: string): Promise<string> {
    if (!this.isSynchronous) return this.primary.command(name, text);
    return this.confirm(
      () => this.primary.command(name, text),
      () => /^(COMMIT|ROLLBACK) PREPARED /.test(text),
    );
  }

  session<T>(work: (session: Session) => Promise<T>): Promise<T> {
    if (!this.isSynchronous) return this.primary.session(work);
    // Whether a replica has all that the session has seen so far, and whether its open transaction has written.
    let isConfirmed = true;
    let hasWritten = false;
    const forgetProof = (error: unknown): never => {
      isConfirmed = false;
      throw error;
    };
    const watch = (session: Session): Session => ({
      run: async (statement, values) => {
        const rows = await session.run(statement, values).catch(forgetProof);
        isConfirmed &&= this.showsConfirmedRows(statement, rows);
        hasWritten ||= statement.hasWritten?.(rows) === true;
        return rows;
      },
      command: async (text) => {
        const tag = await session.command(text).catch(forgetProof);
        // Both commands return the tag ROLLBACK in a transaction that has failed.
        isConfirmed =
          (tag === 'COMMIT' && hasWritten) || (tag === 'PREPARE' && text.startsWith('PREPARE TRANSACTION'));
        hasWritten = false;
        return tag;
      },
    });
    return this.confirm(
      () => this.primary.session((session) => work(watch(session))),
      () => isConfirmed,
    );
  }

  /** Learns which rows a replica has by now. These rows stay readable if all replicas fail later. Never rejects. */
  async refresh(): Promise<void> {
    if (this.isSynchronous) await this.emptyWrite.ask().catch(() => undefined);
  }

  private get isSynchronous(): boolean {
    return this.replication.members.synchronous !== 'none';
  }

  private async confirm<T>(work: () => Promise<T>, isConfirmed: (result: T) => boolean): Promise<T> {
    const { epoch } = this.replication.members;
    let result: T;
    try {
      result = await work();
    } catch (error) {
      // An error can be an answer too: a unique violation says that an account exists.
      if (!(error instanceof Problem && silentCodes.has(error.code))) await this.waitForReplica(epoch);
      throw error;
    }
    if (!isConfirmed(result)) await this.waitForReplica(epoch);
    return result;
  }

  /** @param epoch in which the work began */
  private async waitForReplica(epoch: number): Promise<void> {
    if ((await this.emptyWrite.ask()) !== epoch)
      throw new Problem('upstream-unavailable', 'A failover may have lost the data that was read');
  }

  /** Returns the epoch in which a replica has confirmed the empty write. */
  private async sendEmptyWrite(): Promise<number> {
    const { primary, replication } = this;
    const { members } = replication;
    const { epoch } = members;
    if (replication.lacksReplica())
      throw new Problem('write-unconfirmed', 'No synchronous replica is available to confirm this data');
    try {
      const xid = await confirmEarlierWrites({ run: (...query) => primary.run(...query), members }, epoch);
      this.confirmed = xid === undefined ? undefined : { epoch, xid };
      return epoch;
    } catch (cause) {
      if (cause instanceof Problem && cause.code === 'write-unconfirmed') throw cause;
      // The caller's own statement may have written, so the error must not promise that nothing was written.
      throw new Problem('upstream-unavailable', 'No replica could confirm this data', { cause });
    }
  }

  private showsConfirmedRows<Row>(statement: Statement<Row>, rows: readonly Row[]): boolean {
    const { confirmed } = this;
    const isKnown = confirmed?.epoch === this.replication.members.epoch;
    // Transaction ids have 32 bits and wrap around, so the sign of their difference gives their order.
    // An id that is not a number gives the difference 0, and counts as unconfirmed.
    const isConfirmed = (xid: string): boolean => isKnown && ((confirmed.xid - Number(xid)) | 0) > 0;
    return statement.writersOf?.(rows).every(isConfirmed) === true;
  }
}
