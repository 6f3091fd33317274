import { Problem } from '#contract/errors/problem.js';
import { Durability, type PrimaryAccess } from '#database/postgres/durability.js';
import type { Session, Sql, Statement } from '#database/postgres/sql.js';
import { sqlState } from '#database/postgres/sql-state.js';
import type { ProcessLife } from '../kernel/process-life.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { LockOwner, LockTable } from './lock-table.js';
import type { SimulatedCluster } from './simulated-cluster.js';

/** A simulated database. It knows statements by their name, not by their text. */
export interface Tables {
  readonly locks: LockTable;
  /** The server, if a partition can cut it off. */
  readonly server: SimulatedProcess | undefined;
  /** Only in a shop with a cluster for each database. */
  readonly cluster?: SimulatedCluster | undefined;
  /** Rows that the statement locks until its end. */
  locksOf(statement: string, values: readonly unknown[]): readonly number[];
  /** Whether the statement is a periodic one, which takes no time here, so that a schedule stays short. */
  isPoll(statement: string): boolean;
  /** Maximum duration of the statement, without its wait for locks. */
  maxMsOf(statement: string): number;
  /** Executes an atomic statement, or a command without parameters. Returns the rows. */
  execute(statement: string, values: readonly unknown[]): object[];
}

/** Error of the database server, which has rolled back the statement. */
export class SqlError extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

// Errors are made once, since a stack trace takes longer than a statement.
export const deadlock = new SqlError('40P01', 'deadlock detected');
export const lockTimeout = new SqlError(sqlState.lockNotAvailable, 'canceling statement due to lock timeout');
/** The caller does not know whether the statement had an effect. */
const lostConnection = new Problem('upstream-unavailable', 'The database is unavailable');
/** The process has lost the primary after its previous statement, and has not sent this one. */
const noPrimary = new Problem('no-primary');

/** Time until a process notices that a partition has cut it off from its database. */
const cutOffMs = 300;
export const maxSlowMs = 400;

/** The connections of one process to a database. Statements wait for locks, take time, and can fail. */
export class DatabaseConnection implements Sql {
  readonly works = new Set<LockOwner>();
  /**
   * Every statement runs through the product's real `Durability` class, so the simulation also tests how that class
   * waits for replication before it returns a result.
   */
  protected readonly durability: Durability;

  constructor(
    readonly life: ProcessLife,
    readonly tables: Tables,
  ) {
    const { cluster } = tables;
    const primary: PrimaryAccess = {
      run: <Row>({ name }: Statement<Row>, values: readonly unknown[]) =>
        this.execute(name, values) as Promise<Row[]>,
      command: (_name, text) => this.execute(text, []).then(() => text),
      session: (work) => this.openSession(work),
    };
    const members = {
      get epoch() {
        return cluster?.epoch ?? 0;
      },
      synchronous: cluster === undefined ? 'none' : 'flush',
    } as const;
    this.durability = new Durability(primary, { members, lacksReplica: () => false });
  }

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return this.durability.run(statement, values);
  }

  /** The process has crashed. The server may have received the latest statements, and executes them. */
  crash(): void {
    for (const work of this.works) {
      if (this.outlives(work)) continue;
      work.isGone = true;
      this.tables.locks.release(work);
    }
    this.works.clear();
  }

  /** Whether a partition separates the process and the database. */
  isCutOff(): boolean {
    const { server } = this.tables;
    return server !== undefined && server.side !== this.life.process.side;
  }

  protected openSession<Result>(_work: (session: Session) => Promise<Result>): Promise<Result> {
    throw new Error('Only the connections of a participant have sessions');
  }

  protected outlives(_work: LockOwner): boolean {
    return this.life.world.random.chance(0.5);
  }

  /** Executes a statement, or a command without parameters, as a transaction of its own. */
  protected execute(statement: string, values: readonly unknown[]): Promise<object[]> {
    const { tables } = this;
    if (tables.isPoll(statement) && !this.isCutOff())
      return new Promise((resolve) =>
        resolve(
          commitIn(tables, tables.cluster?.primaries ?? 0, statement, () =>
            tables.execute(statement, values),
          ),
        ),
      );
    return new Promise((resolve, reject) => {
      const transaction = new OneStatement(this, statement, values, resolve, reject);
      this.life.act(() => transaction.start());
    });
  }
}

/** @param primary the count of the cluster's primaries when the transaction began */
export function commitIn<Result>(
  { cluster }: Tables,
  primary: number,
  statement: string,
  execute: () => Result,
): Result {
  if (cluster === undefined) return execute();
  const error = cluster.errorOf(primary);
  if (error !== undefined) throw error;
  return cluster.commit(statement, execute);
}

/** Transaction with a single statement, which is executed at its commit. */
class OneStatement implements LockOwner {
  locks: readonly number[] = [];
  isGone = false;
  private primary = 0;

  constructor(
    private readonly connection: DatabaseConnection,
    private readonly statement: string,
    private readonly values: readonly unknown[],
    private readonly resolve: (rows: object[]) => void,
    private readonly reject: (error: Error) => void,
  ) {}

  start(): void {
    const { connection, statement, values } = this;
    if (connection.isCutOff()) return this.loseConnection();
    connection.works.add(this);
    const { tables, life } = connection;
    this.primary = tables.cluster?.primaries ?? 0;
    const locks = tables.locksOf(statement, values);
    const { world } = life;
    const maxMs = world.delaysStatement() ? maxSlowMs : tables.maxMsOf(statement);
    const run = (): void => world.plan(undefined, world.random.between(0.5, maxMs), () => this.commit());
    if (locks.length === 0) run();
    else tables.locks.acquire(this, locks, run, () => this.answer(lockTimeout));
  }

  private commit(): void {
    if (this.isGone) return;
    const { tables, life } = this.connection;
    const { random } = life.world;
    const failure = life.world.failsStatement()
      ? random.pick([deadlock, lostConnection, noPrimary])
      : undefined;
    if (failure !== undefined && (failure !== lostConnection || random.chance(0.5)))
      return this.answer(failure);
    try {
      const rows = commitIn(tables, this.primary, this.statement, () =>
        tables.execute(this.statement, this.values),
      );
      this.answer(failure ?? rows);
    } catch (error) {
      this.answer(error as Error);
    }
  }

  private answer(result: object[] | Error): void {
    const { connection } = this;
    const { life, tables } = connection;
    tables.locks.release(this);
    connection.works.delete(this);
    if (life.isOver) return;
    if (connection.isCutOff()) return this.loseConnection();
    life.world.plan(life.process, life.world.random.between(0.1, 0.5), () => {
      // A process discards the response of a primary whose lease has expired.
      const answer = result instanceof Error ? result : (tables.cluster?.errorOf(this.primary) ?? result);
      if (answer instanceof Error) this.reject(answer);
      else this.resolve(answer);
    });
  }

  private loseConnection(): void {
    this.connection.life.after(cutOffMs, () => this.reject(lostConnection));
  }
}
