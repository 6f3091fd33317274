import type { Session, Statement } from '#database/postgres/sql.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import type { ProcessLife } from '../kernel/process-life.js';
import {
  commitIn,
  DatabaseConnection,
  deadlock,
  lockTimeout,
  maxSlowMs,
  type Tables,
} from './database-connection.js';
import { lockTimeoutMs, type LockOwner } from './lock-table.js';

/** Tables that also run transactions of several statements. `Work` is what an open one has done. */
export interface TransactionalTables<Work = unknown> extends Tables {
  begin(): Work;
  executeIn(work: Work, statement: string, values: readonly unknown[]): object[];
  commit(work: Work): void;
  /** The locks of `owner` move to the prepared transaction. */
  prepare(command: string, work: Work, owner: LockOwner): void;
}

/** The connections of a participant, which also prepares transactions. */
export class ParticipantConnection extends DatabaseConnection implements BranchDatabase {
  /** Small, so that statements also wait for a free connection. */
  readonly poolSize = 4;
  readonly cluster: string | undefined;
  readonly members: BranchDatabase['members'];

  constructor(
    life: ProcessLife,
    private readonly database: TransactionalTables,
  ) {
    super(life, database);
    const { cluster } = database;
    this.cluster = cluster?.name;
    this.members = {
      get epoch() {
        return cluster?.epoch ?? 0;
      },
      onEpoch: (listener) => cluster?.onEpoch(life, listener),
    };
  }

  command(name: string, text: string): Promise<string> {
    return this.durability.command(name, text);
  }

  session<Result>(work: (session: Session) => Promise<Result>): Promise<Result> {
    return this.durability.session(work);
  }

  protected override async openSession<Result>(work: (session: Session) => Promise<Result>): Promise<Result> {
    const transaction = new OpenTransaction(this.life, this.database);
    this.works.add(transaction);
    try {
      return await work(transaction);
    } finally {
      this.works.delete(transaction);
      transaction.end();
    }
  }

  /** The server rolls back a transaction if its connection breaks before the commit. */
  protected override outlives(work: LockOwner): boolean {
    return !(work instanceof OpenTransaction) && super.outlives(work);
  }
}

/** Transaction with several statements, whose process can pause or crash while it holds locks. */
class OpenTransaction implements Session, LockOwner {
  locks: readonly number[] = [];
  isGone = false;
  private readonly work: unknown;
  private readonly primary: number;
  private lockTimeoutMs = lockTimeoutMs;
  /** The latest statement. Its error also is that of the following ones. */
  private latest: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly life: ProcessLife,
    private readonly database: TransactionalTables,
  ) {
    this.work = database.begin();
    this.primary = database.cluster?.primaries ?? 0;
  }

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return this.next(async () => {
      await this.lock(this.database.locksOf(statement.name, values));
      await this.takeTime(0.2, 2);
      return commitIn(
        this.database,
        this.primary,
        statement.name,
        () => this.database.executeIn(this.work, statement.name, values) as Row[],
      );
    });
  }

  command(text: string): Promise<string> {
    this.lockTimeoutMs = Number(/lock_timeout = (\d+)/.exec(text)?.[1] ?? this.lockTimeoutMs);
    if (text === 'ROLLBACK') this.latest = this.latest.catch(() => undefined);
    if (text.startsWith('BEGIN')) return this.next(() => Promise.resolve(text));
    return this.next(async () => {
      await this.takeTime(0.5, 2.5);
      const { world } = this.life;
      if (text === 'ROLLBACK' || !world.failsStatement())
        return commitIn(this.database, this.primary, text, () => this.finish(text));
      this.end();
      // PREPARE TRANSACTION can fail without an error.
      if (text === 'COMMIT' || world.random.chance(0.5)) throw deadlock;
      return 'ROLLBACK';
    });
  }

  /** Rolls back what was neither committed nor prepared. */
  end(): void {
    this.isGone = true;
    this.database.locks.release(this);
  }

  private finish(text: string): string {
    const { work } = this;
    const isPrepared = text.startsWith('PREPARE');
    if (isPrepared) this.database.prepare(text, work, this);
    if (text === 'COMMIT') this.database.commit(work);
    this.end();
    return isPrepared ? 'PREPARE' : text;
  }

  private next<Result>(statement: () => Promise<Result>): Promise<Result> {
    const result = this.latest.then(statement);
    this.latest = result;
    return result;
  }

  private lock(locks: readonly number[]): Promise<void> | undefined {
    if (locks.length === 0) return undefined;
    return this.life.ask((resolve, reject) =>
      this.database.locks.acquire(this, locks, resolve, () => reject(lockTimeout), this.lockTimeoutMs),
    );
  }

  private takeTime(minMs: number, usualMaxMs: number): Promise<void> {
    const { world, process } = this.life;
    const maxMs = world.delaysStatement() ? maxSlowMs : usualMaxMs;
    return this.life.ask((resolve) => world.plan(process, world.random.between(minMs, maxMs), resolve));
  }
}
