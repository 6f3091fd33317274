import { isReplicated, type DatabaseConfig } from '../config.js';
import { Problem } from '#contract/errors/problem.js';
import type { Logger } from 'pino';
import type { DatabaseMetrics } from '../database-metrics.js';
import { ClusterMonitor } from './cluster-monitor.js';
import { Durability, type PrimaryAccess } from './durability.js';
import type { Members } from './members.js';
import { parseLsn, type Position } from './position.js';
import type { Primary, PrimarySource, Refusal } from './primary-source.js';
import { SharedQuery } from './shared-query.js';
import type { Session, Sql, Statement } from './sql.js';
import { StandAloneServer } from './stand-alone-server.js';
import { waitForStart } from './wait-for-start.js';

export type { Refusal } from './primary-source.js';
export { hasSqlState, sqlState, type Session, type Sql, type Statement } from './sql.js';

/**
 * Interval of `Durability.refresh`. If all replicas fail in a synchronous mode, the rows that were written at least
 * this long before the last replica failed stay readable.
 */
const refreshMs = 1_000;

const flushed: Statement<{ lsn: string }> = {
  name: 'position',
  text: 'SELECT pg_current_wal_flush_lsn()::text AS lsn',
};
const inserted: Statement<{ lsn: string }> = {
  name: 'end-of-log',
  text: 'SELECT pg_current_wal_insert_lsn()::text AS lsn',
};

/**
 * The current primary of the cluster. Without a primary, every statement is rejected with Problem
 * `no-primary` and has no effect. If the primary does not respond, or may have been replaced before its
 * response, the Problem is `upstream-unavailable`, and the outcome is unknown. In a synchronous mode, a result
 * that no replica has confirmed is replaced by the Problem `write-unconfirmed`. This applies to reads too.
 */
export class Database implements PrimaryAccess {
  readonly poolSize: number;
  /** Name of the PostgreSQL cluster; undefined if the shop has only one. */
  readonly cluster: string | undefined;
  readonly isReplicated: boolean;
  private readonly source: PrimarySource;
  private readonly durability: Durability;
  private refreshing: NodeJS.Timeout | undefined;
  private readonly flushed = new SharedQuery(() => this.askPosition(flushed));
  private readonly inserted = new SharedQuery(() => this.askPosition(inserted));

  /** @param neighbour a database on the same servers, whose cluster monitor this one shares */
  constructor(
    config: DatabaseConfig,
    applicationName: string,
    private readonly metrics: DatabaseMetrics,
    private readonly logger: Logger,
    neighbour?: Database,
  ) {
    this.poolSize = config.poolSize;
    this.cluster = config.cluster;
    this.isReplicated = isReplicated(config);
    if (neighbour !== undefined) this.source = neighbour.source.openDatabase(config);
    else if (config.members.length === 0)
      this.source = new StandAloneServer(config, applicationName, metrics, logger);
    else this.source = new ClusterMonitor(config, applicationName, metrics, logger);
    this.durability = new Durability(this.accessPrimary(), {
      members: this.source.members,
      lacksReplica: () => this.refusal() === 'no-synchronous-replica',
    });
  }

  get members(): Members {
    return this.source.members;
  }

  /** Address of the current primary. Contains the password. */
  get connectionString(): string {
    return this.primary().connectionString;
  }

  /** Resolves when the primary can be read. @throws Error at the deadline */
  start(): Promise<void> {
    this.refreshing ??= setInterval(() => void this.durability.refresh(), refreshMs).unref();
    return this.source.start();
  }

  /** Resolves when writes are possible. @throws Error at the deadline */
  untilWritable(): Promise<void> {
    return waitForStart(() => this.refusal(), this.logger);
  }

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return this.durability.run(statement, values);
  }

  /** Runs a command without parameters. `name` is its label in the metrics. Returns the command tag. */
  command(name: string, text: string): Promise<string> {
    return this.durability.command(name, text);
  }

  /**
   * Reserves a connection until `work` ends. A transaction that `work` leaves open is rolled back.
   *
   * @param isBackground see `Statement.isBackground`
   */
  session<T>(work: (session: Session) => Promise<T>, isBackground?: boolean): Promise<T> {
    return this.durability.session(work, isBackground);
  }

  /** Runs `work` in a transaction. Commits when it resolves, and rolls back when it throws. */
  async transaction<T>(work: (sql: Sql) => Promise<T>): Promise<T> {
    return this.session(async (session) => {
      const [, result] = await Promise.all([session.command('BEGIN'), work(session)]);
      await session.command('COMMIT');
      return result;
    });
  }

  /**
   * The flushed position of the primary's log, read after this call. It covers all writes acknowledged
   * before.
   */
  position(): Promise<Position> {
    return this.flushed.ask();
  }

  /**
   * A position that no replica has passed. The flushed position is no such bound: a clone or a backup switches to a new
   * file of the log, and a replica reports the start of that file while the primary still pads the former file.
   */
  endOfLog(): Promise<Position> {
    return this.inserted.ask();
  }

  /** The reason for which a write would be rejected now. */
  refusal(): Refusal | undefined {
    return this.source.refusal();
  }

  /** @throws Problem if not even stale data can be read */
  ping(): Promise<void> {
    return this.source.ping();
  }

  close(): Promise<void> {
    clearInterval(this.refreshing);
    return this.source.close();
  }

  /** Returns direct access to the primary. Only `Durability` receives it, so that no statement bypasses its checks. */
  private accessPrimary(): PrimaryAccess {
    return {
      run: (statement, values) =>
        this.onPrimary(
          ({ pool, leaseDeadline }) => pool.run(statement, values, leaseDeadline),
          statement.isBackground,
        ),
      command: (name, text) =>
        this.onPrimary(({ pool, leaseDeadline }) => pool.command(name, text, leaseDeadline)),
      session: (work, isBackground) =>
        this.onPrimary(({ pool, leaseDeadline }) => pool.session(work, leaseDeadline), isBackground),
    };
  }

  private askPosition(statement: Statement<{ lsn: string }>): Promise<Position> {
    return this.onPrimary(async ({ pool, leaseDeadline, epoch }) => {
      const [row] = await pool.run(statement, [], leaseDeadline);
      return { epoch, lsn: parseLsn(row?.lsn ?? '0/0') };
    });
  }

  /** The caller has prepared its work for the current epoch. So work that has waited never runs in a later epoch. */
  private async onPrimary<T>(work: (primary: Primary) => Promise<T>, isBackground = false): Promise<T> {
    const { epoch } = this.members;
    const waiting = this.source.awaitLease?.(isBackground);
    if (waiting !== undefined) await waiting;
    return work(this.primary(epoch));
  }

  private primary(epoch = this.members.epoch): Primary {
    const primary = this.source.current();
    if (primary?.epoch === epoch) return primary;
    this.metrics.databaseWritesRefused.inc({ code: 'no-primary' });
    throw new Problem('no-primary');
  }
}
