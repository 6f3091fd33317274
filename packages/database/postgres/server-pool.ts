import pg from 'pg';
import { Problem } from '#contract/errors/problem.js';
import type { Logger } from 'pino';
import type { DatabaseMetrics } from '../database-metrics.js';
import { callOutcomeOf, outcomeOf } from './call-outcome.js';
import { newPool } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { LentConnection, spoilsConnection } from './lent-connection.js';
import { paceConnections } from './pace-connections.js';
import { queryPair } from './query-pair.js';
import type { ServerKind } from './session-settings.js';
import { SilentConnections, socketOf } from './silent-connections.js';
import {
  isClosedDatabase,
  hasSqlState,
  isConnectionFailure,
  sqlState,
  type Session,
  type Statement,
} from './sql.js';

// Forgotten transactions and waits for a lock must release their connection.
const lockTimeoutMs = 2_000;
const statementTimeoutMs = 10_000;
const idleInTransactionTimeoutMs = 5_000;
const connectTimeoutMs = 3_000;
/**
 * Spare connections must outlast the minute between two autovacuums, or every slow moment of the server adds the cost of
 * new logins. Some cloud load balancers forget a connection that has been idle for four minutes.
 */
const idleTimeoutMs = 180_000;
/** A server that still runs has reported the statement's timeout by then. */
const maxSilenceMs = statementTimeoutMs + 2_000;

export const plannerSettings = {
  // Otherwise PostgreSQL plans a batch statement again at each execution, which takes a third of the statement's time.
  plan_cache_mode: 'force_generic_plan',
  // A cached plan is reused while its tables grow. A sequential scan that was planned for a few orders would later read
  // the whole large table.
  enable_seqscan: 'off',
  // Before version 18, a scan that cannot be avoided would then seem expensive enough to be compiled.
  jit: 'off',
};

export interface ServerPoolParts {
  /** Name of the server. */
  readonly server: string;
  /** Default: `stand-alone`. */
  readonly kind?: ServerKind;
  readonly connectionString: string;
  readonly size: number;
  readonly applicationName: string;
  readonly metrics: DatabaseMetrics;
  readonly logger: Logger;
  /** Examines each new connection before its first statement, and throws to refuse it. */
  readonly admit?: (client: pg.ClientBase) => Promise<void>;
}

/** Time by this process's monotonic clock after which responses of the server are discarded. */
export interface LeaseDeadline {
  untilMs: number;
}

/** For a server that cannot be replaced, and for reads from a replica. */
export const noLeaseDeadline: LeaseDeadline = { untilMs: Infinity };

/**
 * Connections to one server. Errors are Problems: `upstream-unavailable` if the server cannot be reached, or
 * responds after its lease has expired; `write-unconfirmed` if no replica has confirmed a write.
 */
export class ServerPool {
  private readonly pool: pg.Pool;
  private readonly clients = new Set<pg.PoolClient>();
  /** Connections in use. */
  private readonly busy = new Set<pg.PoolClient>();
  private isDestroyed = false;
  /** Callers that wait for a connection. */
  private readonly waiting = new Set<(problem: Problem) => void>();
  /** Connections whose latest commit exists on the primary only. */
  private readonly unconfirmed = new Set<pg.PoolClient>();
  /** By connection: the latest result of the second statement of `between`. */
  private readonly lastAfter = new WeakMap<pg.PoolClient, unknown[]>();
  private readonly server: string;
  private readonly metrics: DatabaseMetrics;

  constructor(parts: ServerPoolParts) {
    const { server, kind, connectionString, size, applicationName, metrics, logger, admit } = parts;
    this.server = server;
    this.metrics = metrics;
    this.pool = newPool({
      ...connectionOptions(connectionString),
      max: size,
      application_name: applicationName,
      connectionTimeoutMillis: connectTimeoutMs,
      idleTimeoutMillis: idleTimeoutMs,
      keepAlive: true,
      pipeline: true,
      // oxlint-disable-next-line typescript/no-misused-promises -- pg-pool awaits the hook, although its type says void
      ...(admit && { onConnect: (client: pg.ClientBase) => admitInTime(client, admit) }),
      server: kind,
      settings: {
        ...plannerSettings,
        lock_timeout: lockTimeoutMs,
        statement_timeout: statementTimeoutMs,
        idle_in_transaction_session_timeout: idleInTransactionTimeoutMs,
      },
    });
    paceConnections(this.pool);
    const silent = new SilentConnections(this.busy, maxSilenceMs, (connections) =>
      logger.warn({ server, connections }, 'the database does not respond; its connections are replaced'),
    );
    this.pool.on('connect', (client) => {
      silent.add(client);
      this.clients.add(client);
      client.on('notice', (notice) => {
        if (isCancelledWait(notice)) this.unconfirmed.add(client);
      });
    });
    this.pool.on('acquire', (client) => this.busy.add(client));
    this.pool.on('release', (_, client) => this.busy.delete(client));
    this.pool.on('remove', (client) => {
      silent.delete(client);
      this.clients.delete(client);
      this.busy.delete(client);
      this.unconfirmed.delete(client);
    });
    // The pool replaces a broken idle connection at its next use. Without a listener, the process would end.
    this.pool.on('error', (error) => logger.warn({ err: error }, 'a database connection was lost'));
  }

  async run<Row>(
    statement: Statement<Row>,
    values: readonly unknown[],
    leaseDeadline: LeaseDeadline,
  ): Promise<Row[]> {
    const { name, text } = statement;
    const config = { name, text, values: [...values] };
    const { rows } = await this.counted(() =>
      this.measured(name, leaseDeadline, () => this.query(config, leaseDeadline)),
    );
    return rows as Row[];
  }

  /** Runs a command without parameters. `name` is its label in the metrics. Returns the command tag. */
  async command(name: string, text: string, leaseDeadline: LeaseDeadline): Promise<string> {
    const { command } = await this.counted(() =>
      this.measured(name, leaseDeadline, () => this.query({ text }, leaseDeadline)),
    );
    return command;
  }

  /** Reserves a connection until `work` ends. A transaction that `work` leaves open is rolled back. */
  session<T>(work: (session: Session) => Promise<T>, leaseDeadline: LeaseDeadline): Promise<T> {
    return this.counted(() => this.reserve(work, leaseDeadline));
  }

  private async reserve<T>(
    work: (session: Session, client: pg.PoolClient) => Promise<T>,
    leaseDeadline: LeaseDeadline,
  ): Promise<T> {
    const client = await this.acquire();
    const lent = new LentConnection(client, (mustClose) => {
      this.unconfirmed.delete(client);
      client.release(mustClose);
    });
    try {
      const result = await work(this.sessionOf(client, lent, leaseDeadline), client);
      lent.returnAfterSuccess();
      return result;
    } catch (error) {
      lent.returnAfterError(error);
      throw error;
    }
  }

  /**
   * Sends a statement between two runs of another one, in one packet. A pool has one statement `around`.
   *
   * @param canReuse whether the connection's latest result of `around` may replace the first run
   */
  between<Row, Around>(
    around: Statement<Around>,
    statement: Statement<Row>,
    values: readonly unknown[],
    canReuse: (last: Around[]) => boolean,
  ): Promise<{ before: Around[]; rows: Row[]; after: Around[] }> {
    return this.counted(() =>
      this.reserve(async (session, client) => {
        const last = this.lastAfter.get(client) as Around[] | undefined;
        const config = { name: statement.name, text: statement.text, values: [...values] };
        const observe = this.metrics.sql.startTimer({ statement: around.name });
        const socket = socketOf(client);
        socket.cork();
        const results = Promise.all([
          // `queryPair` needs `around` to be a prepared statement. A new connection has no `last` result, so this line
          // runs `around`, which prepares it.
          last !== undefined && canReuse(last) ? last : session.run(around, []),
          this.measured(config.name, noLeaseDeadline, () =>
            queryPair<Row, Around>(client, config, around.name),
          ),
        ]);
        socket.uncork();
        const [before, [{ rows }, { rows: after }]] = await results;
        observe({ outcome: 'success' });
        this.lastAfter.set(client, after);
        return { before, rows, after };
      }, noLeaseDeadline),
    );
  }

  async close(): Promise<void> {
    await this.pool.end();
  }

  /**
   * Closes all connections at once. Statements in flight end with an unknown outcome.
   *
   * @param why error for callers that wait for a connection
   */
  destroy(why: 'no-primary' | 'upstream-unavailable'): void {
    this.isDestroyed = true;
    this.refuseWaiting(why);
    // Resolves after the last connection has been returned.
    this.pool.end().catch(() => undefined);
    for (const client of this.clients) destroySocket(client);
  }

  /**
   * Ends statements in flight, and keeps idle connections. To reopen all of them would add load to an
   * overloaded server.
   *
   * @param why error for callers that wait for a connection
   */
  interrupt(why: 'no-primary'): void {
    this.refuseWaiting(why);
    for (const client of this.busy) destroySocket(client);
  }

  private refuseWaiting(why: 'no-primary' | 'upstream-unavailable'): void {
    for (const reject of this.waiting) reject(new Problem(why));
    this.waiting.clear();
  }

  private sessionOf(client: pg.PoolClient, lent: LentConnection, leaseDeadline: LeaseDeadline): Session {
    return {
      run: async <Row>(statement: Statement<Row>, values: readonly unknown[]) => {
        const { name, text } = statement;
        const config = { name, text, values: [...values] };
        const { rows } = await this.measured(name, leaseDeadline, () => lent.query(config), client);
        return rows as Row[];
      },
      command: async (text) => {
        try {
          const { command } = await lent.query(text);
          this.checkAnswer(client, leaseDeadline);
          return command;
        } catch (error) {
          throw this.translate(error, leaseDeadline);
        }
      },
    };
  }

  /** Counts each use of a connection as one call of the server, also a transaction. */
  private async counted<T>(work: () => Promise<T>): Promise<T> {
    const { traffic } = this.metrics;
    try {
      const result = await work();
      traffic.countCall(this.server, 'success');
      return result;
    } catch (error) {
      traffic.countCall(this.server, callOutcomeOf(error));
      throw error;
    }
  }

  private async measured<Result>(
    name: string,
    leaseDeadline: LeaseDeadline,
    send: () => Promise<Result>,
    lent?: pg.PoolClient,
  ): Promise<Result> {
    const observe = this.metrics.sql.startTimer({ statement: name });
    try {
      const result = await send();
      if (lent !== undefined) this.checkAnswer(lent, leaseDeadline);
      observe({ outcome: 'success' });
      return result;
    } catch (error) {
      const translated = this.translate(error, leaseDeadline);
      observe({ outcome: outcomeOf(translated) });
      throw translated;
    }
  }

  /**
   * Runs one statement on any connection. The pool's own `query` closes the connection after every error.
   * After most errors from the server, the connection is still usable, and such errors are expected (a
   * duplicate, nothing prepared).
   */
  private async query(config: pg.QueryConfig, leaseDeadline: LeaseDeadline): Promise<pg.QueryResult> {
    const client = await this.acquire();
    let broken = true;
    try {
      const result = await client.query(config);
      broken = false;
      this.checkAnswer(client, leaseDeadline);
      return result;
    } catch (error) {
      if (error instanceof pg.DatabaseError) broken = spoilsConnection(error);
      throw error;
    } finally {
      client.release(broken);
    }
  }

  private acquire(): Promise<pg.PoolClient> {
    return new Promise((resolve, reject) => {
      this.waiting.add(reject);
      this.pool.connect((error, client, release) => {
        if (!this.waiting.delete(reject)) {
          // The caller was rejected in the meantime. After a timeout there is no connection.
          if (client !== undefined) release(this.isDestroyed);
          return;
        }
        if (client === undefined) reject(this.translate(error, noLeaseDeadline));
        else resolve(client);
      });
    });
  }

  /** @throws Problem if the response must be discarded */
  private checkAnswer(client: pg.PoolClient, leaseDeadline: LeaseDeadline): void {
    if (this.unconfirmed.size > 0 && this.unconfirmed.delete(client)) {
      this.metrics.databaseWritesUnconfirmed.inc();
      throw new Problem('write-unconfirmed');
    }
    if (performance.now() > leaseDeadline.untilMs) throw this.leaseExpired();
  }

  private leaseExpired(): Problem {
    this.metrics.databaseAnswersDiscarded.inc();
    return new Problem('upstream-unavailable', 'The database may have been replaced before it responded');
  }

  private translate(cause: unknown, leaseDeadline: LeaseDeadline): Error {
    // pg reports two statements with one name in a plain error. That is a mistake in the code, and no outage.
    if (cause instanceof Problem || /^Error: Prepared statements must be/.test(String(cause)))
      return cause as Error;
    // The server was the primary when the request chose it, but is now a replica or a demoted primary. If instead
    // `evolve` has made the database read-only, the error has a hint for the user, which is passed on.
    if (hasSqlState(cause, sqlState.readOnlyTransaction))
      return new Problem('no-primary', (cause as pg.DatabaseError).hint, { cause });
    // The server has started without its data. The readiness check of the process creates the tables again.
    if (hasSqlState(cause, sqlState.undefinedTable) || hasSqlState(cause, sqlState.invalidSchemaName))
      return new Problem('no-primary', 'The database has no tables yet. Nothing was written: retry.', {
        cause,
      });
    if (hasSqlState(cause, sqlState.invalidAuthorization) && /no encryption/.test(String(cause)))
      return new Problem(
        'upstream-unavailable',
        'The database accepts encrypted connections only: see sslmode',
        { cause },
      );
    // The Job that carries the data to a later stage shuts the former roles out.
    if (hasSqlState(cause, sqlState.invalidAuthorization) || isClosedDatabase(cause))
      return new Problem('upstream-unavailable', 'The database rejects the role', { cause });
    // A new password reaches the server and this process at different times.
    if (hasSqlState(cause, sqlState.invalidPassword))
      return new Problem('upstream-unavailable', 'The database rejects the password', { cause });
    if (cause instanceof pg.DatabaseError && !isConnectionFailure(cause.code))
      return performance.now() > leaseDeadline.untilMs ? this.leaseExpired() : cause;
    return new Problem('upstream-unavailable', 'The database is unavailable', { cause });
  }
}

/** The pool's own timeout ends with the login. */
async function admitInTime(
  client: pg.ClientBase,
  admit: NonNullable<ServerPoolParts['admit']>,
): Promise<void> {
  const timer = setTimeout(() => destroySocket(client), connectTimeoutMs);
  await admit(client).finally(() => clearTimeout(timer));
}

/**
 * PostgreSQL reports success and this warning if the wait for a synchronous replica was cancelled. The text
 * depends on the server's language; the name of the routine does not (src/backend/replication/syncrep.c).
 */
function isCancelledWait({ routine }: { readonly routine?: string | undefined }): boolean {
  return routine === 'SyncRepWaitForLSN';
}

/** pg's own `end` waits for responses in flight, which a paused server never sends. */
export function destroySocket(client: pg.ClientBase): void {
  socketOf(client).destroy();
}
