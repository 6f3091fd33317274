/**
 * Changes a schema without stalling the shop. A statement that waits for a table lock makes every later statement on that
 * table wait too. So a change gives up soon, and tries again later.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type pg from 'pg';
import type { Logger } from 'pino';
import { withClient, type SessionConfig } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { hasSqlState, sqlState } from './sql-state.js';

/** Key of the advisory lock that serializes schema changes. The number is arbitrary, but all instances must share it. */
export const advisoryLock = 7_415_000;

const connectTimeoutMs = 5_000;
/** Timeout for one migration, and for the advisory lock. Without it, a paused server would block the start forever. */
const stepTimeoutMs = 60_000;
/**
 * A process that is paused, or whose machine has vanished, does not close its session. Its lock would keep all other
 * instances from starting, so the server ends the session when it has been idle for this long.
 */
const idleTimeoutMs = 30_000;

/**
 * Longest wait for one lock. If a migration disables `lock_timeout`, `watchLocks` cancels the wait up to two
 * `watchIntervalMs` later. Even then, other statements are blocked for less than half a second.
 */
const lockTimeoutMs = 400;
const watchIntervalMs = 30;
/** Pause between two attempts. It doubles up to the maximum. */
const backoffMs = { first: 1_000, max: 8_000 };
/**
 * No further attempt begins once the change has been blocked for this long. This is shorter than the startup limit of a
 * pod, so the process can report the cause before Kubernetes kills it.
 */
const maxBlockedMs = 140_000;

export interface SchemaChange {
  /** Subject of the messages in the log, for example `The migration of shipping`. */
  readonly name: string;
  /** Returns true if the change is still needed. Runs before each attempt, as another instance may have applied it. */
  readonly isNeeded: (client: pg.Client) => Promise<boolean>;
  /** Applies the change. It is retried after a lock timeout, so it must use transactions to leave nothing half done. */
  readonly apply: (client: pg.Client) => Promise<unknown>;
}

/** @throws Error that reports who holds the blocking lock, if the change is still blocked after `maxBlockedMs` */
export async function changeSchema(
  server: { readonly connectionString: string },
  change: SchemaChange,
  logger: Logger,
): Promise<void> {
  const config: SessionConfig = {
    ...connectionOptions(server.connectionString),
    application_name: 'migration',
    connectionTimeoutMillis: connectTimeoutMs,
    query_timeout: stepTimeoutMs,
    settings: { idle_session_timeout: idleTimeoutMs, idle_in_transaction_session_timeout: idleTimeoutMs },
  };
  const deadlineMs = performance.now() + maxBlockedMs;
  const blockedTables = new Set<string>();
  for (let pauseMs = backoffMs.first; ; pauseMs = Math.min(2 * pauseMs, backoffMs.max)) {
    // Each attempt has its own session. Between attempts, the advisory lock is free for the other schemas of the database.
    const wait = await withClient(config, async (client) => {
      for (const table of blockedTables) await interruptAutovacuum(client, table);
      return attempt(client, config, change, logger);
    });
    if (wait === undefined) return;
    if (wait.table !== null) blockedTables.add(wait.table);
    const blockage = `${change.name} waits for ${describe(wait)}.`;
    if (performance.now() + pauseMs > deadlineMs) throw new Error(blockage);
    // The launcher shows lines with `isBlocked` to the user.
    logger.warn({ isBlocked: true, retryInMs: pauseMs }, blockage);
    await delay(pauseMs);
  }
}

/**
 * PostgreSQL cancels an autovacuum once it has blocked a session for `deadlock_timeout`, which is longer than
 * `lockTimeoutMs`, and which only a superuser may change. So this waits that long for the vacuum's own kind of lock,
 * which blocks no read and no write.
 *
 * @param table as PostgreSQL has quoted it
 */
async function interruptAutovacuum(client: pg.Client, table: string): Promise<void> {
  const text = `
    BEGIN;
    SELECT set_config('lock_timeout', least(setting::bigint + 1000, ${stepTimeoutMs / 2})::text, true)
    FROM pg_settings WHERE name = 'deadlock_timeout';
    LOCK TABLE ONLY ${table} IN SHARE UPDATE EXCLUSIVE MODE`;
  // If the lock has another holder, or the relation cannot be locked, the next attempt reports what still blocks it.
  await client.query(text).catch(() => undefined);
  await client.query('ROLLBACK');
}

interface LockWait {
  /** Null for the lock of a row, or of another kind of object. */
  readonly table: string | null;
  /** The sessions and prepared transactions that hold the lock, or are ahead in its queue. */
  readonly blockers: readonly string[];
}

function describe({ table, blockers }: LockWait): string {
  const lock = table === null ? 'a lock' : `a lock on ${table}`;
  return blockers.length === 0 ? lock : `${lock}, held by ${blockers.join(' and ')}`;
}

/** Tries the change once. Returns the lock wait that made the attempt fail, or undefined if the attempt succeeded. */
async function attempt(
  client: pg.Client,
  config: SessionConfig,
  { name, isNeeded, apply }: SchemaChange,
  logger: Logger,
): Promise<LockWait | undefined> {
  // The advisory lock lets only one instance change a schema at a time. Waiting for it blocks none of the shop's
  // regular statements, so `lock_timeout` is set only afterwards.
  const { rows } = await client.query<{ pid: number }>(
    'SELECT pg_backend_pid() AS pid, pg_advisory_lock($1)',
    [advisoryLock],
  );
  await client.query(`SET lock_timeout = ${lockTimeoutMs}`);
  // If a lock blocks `isNeeded`, try the change anyway. It waits for the same lock, and `watchLocks` then reports who
  // holds that lock.
  const mayBeNeeded = await isNeeded(client).catch((error: unknown) => {
    if (isLockFailure(error)) return true;
    throw error;
  });
  if (!mayBeNeeded) return undefined;
  client.on('notice', ({ message }) => logger.warn(`${name}: ${message}`));
  return withClient(config, (watcher) => watchLocks(watcher, rows[0]?.pid ?? 0, apply(client)));
}

/**
 * Reads which lock the session with pid $1 waits for, and who holds it. PostgreSQL's lock timeout error reports
 * neither.
 *
 * The statement also cancels a wait that lasts longer than `lockTimeoutMs`, because a migration can disable
 * `lock_timeout`, as the output of pg_dump does. Prepared transactions are looked up separately, because they have no
 * process: their locks have no pid, and pg_blocking_pids lists them as 0.
 */
const lockWaitText = `
  WITH locks AS MATERIALIZED (SELECT * FROM pg_locks)
  SELECT waiting.relation::regclass::text AS table,
    ARRAY(
      SELECT format('session %s (%s)', pid, concat_ws(', ',
        'role ' || usename, nullif(application_name, ''), nullif(backend_type, 'client backend'), state))
      FROM pg_stat_activity WHERE pid = ANY (blocking.pids) ORDER BY pid
    ) || ARRAY(
      SELECT DISTINCT format('the prepared transaction %L', gid)
      FROM locks AS held
      JOIN locks AS own ON own.virtualtransaction = held.virtualtransaction AND own.pid IS NULL
      JOIN pg_prepared_xacts ON transaction = own.transactionid
      WHERE 0 = ANY (blocking.pids) AND held.pid IS NULL
        AND (held.locktype, held.database, held.relation, held.transactionid, held.objid) IS NOT DISTINCT FROM
            (waiting.locktype, waiting.database, waiting.relation, waiting.transactionid, waiting.objid)
    ) AS blockers,
    CASE WHEN waiting.waitstart < clock_timestamp() - interval '${lockTimeoutMs + watchIntervalMs} ms'
      THEN pg_cancel_backend($1) ELSE false END AS "isCancelled"
  FROM locks AS waiting, pg_blocking_pids($1) AS blocking (pids)
  WHERE waiting.pid = $1 AND NOT waiting.granted`;

/**
 * Polls the lock waits of the session `pid` until `work` ends. Returns the last wait if `work` has failed because of a
 * lock, and undefined if `work` has succeeded. Rethrows any other error.
 */
async function watchLocks(
  watcher: pg.Client,
  pid: number,
  work: Promise<unknown>,
): Promise<LockWait | undefined> {
  const isEnded = work.then(
    () => true,
    () => true,
  );
  let latest: LockWait = { table: null, blockers: [] };
  let hasCancelled = false;
  while (!(await Promise.race([isEnded, delay(watchIntervalMs, false)]))) {
    const [wait] = (await watcher.query<LockWait & { isCancelled: boolean }>(lockWaitText, [pid])).rows;
    if (wait !== undefined && wait.blockers.length > 0) latest = wait;
    hasCancelled ||= wait?.isCancelled === true;
  }
  try {
    await work;
    return undefined;
  } catch (error) {
    if (isLockFailure(error) || (hasCancelled && hasSqlState(error, sqlState.queryCanceled))) return latest;
    throw error;
  }
}

function isLockFailure(error: unknown): boolean {
  return hasSqlState(error, sqlState.lockNotAvailable) || hasSqlState(error, sqlState.deadlockDetected);
}
