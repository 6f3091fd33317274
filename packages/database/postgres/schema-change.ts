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

/** An arbitrary number. All instances must use the same one. */
export const advisoryLock = 7_415_000;

const connectTimeoutMs = 5_000;
/** Timeout for one migration, and for the advisory lock. A paused server never responds. */
const stepTimeoutMs = 60_000;
/**
 * A process that is paused, or whose machine has vanished, does not close its session. Its lock would keep all other
 * instances from starting, so the server ends the session when it has been idle for this long.
 */
const idleTimeoutMs = 30_000;

/** Longest wait for one lock. With two more `watchIntervalMs`, it stays below half a second. */
const lockTimeoutMs = 400;
const watchIntervalMs = 30;
/** Pause between two attempts. It doubles up to the maximum. */
const backoffMs = { first: 1_000, max: 8_000 };
/** No attempt begins after this time. It is shorter than the startup limit of a pod, so the process can report the cause. */
const maxBlockedMs = 140_000;

export interface SchemaChange {
  /** Subject of the messages in the log, for example `The migration of shipping`. */
  readonly name: string;
  /** Runs before each attempt. Another instance may have made the change. */
  readonly isNeeded: (client: pg.Client) => Promise<boolean>;
  /** Runs again after a lock timeout, so it must work in transactions. */
  readonly apply: (client: pg.Client) => Promise<unknown>;
}

/** @throws Error that names the holder of a lock, if the change stays blocked */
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
  for (let pauseMs = backoffMs.first; ; pauseMs = Math.min(2 * pauseMs, backoffMs.max)) {
    // Each attempt has its own session. Between attempts, the advisory lock is free for the other schemas of the database.
    const wait = await withClient(config, (client) => attempt(client, config, change, logger));
    if (wait === undefined) return;
    const blockage = `${change.name} waits for ${describe(wait)}.`;
    if (performance.now() + pauseMs > deadlineMs) throw new Error(blockage);
    // The launcher shows lines with `isBlocked` to the user.
    logger.warn({ isBlocked: true, retryInMs: pauseMs }, blockage);
    await delay(pauseMs);
  }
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

/** Returns the wait that has ended the attempt, or undefined after a success. */
async function attempt(
  client: pg.Client,
  config: SessionConfig,
  { name, isNeeded, apply }: SchemaChange,
  logger: Logger,
): Promise<LockWait | undefined> {
  // Instances take turns. No statement of the shop queues behind this lock, so the wait for it needs no limit.
  const { rows } = await client.query<{ pid: number }>(
    'SELECT pg_backend_pid() AS pid, pg_advisory_lock($1)',
    [advisoryLock],
  );
  await client.query(`SET lock_timeout = ${lockTimeoutMs}`);
  // If the check itself is blocked, the change runs into the same lock, and the watcher names its holder.
  const mayBeNeeded = await isNeeded(client).catch((error: unknown) => {
    if (isLockFailure(error)) return true;
    throw error;
  });
  if (!mayBeNeeded) return undefined;
  client.on('notice', ({ message }) => logger.warn(`${name}: ${message}`));
  return withClient(config, (watcher) => watchLocks(watcher, rows[0]?.pid ?? 0, apply(client)));
}

/**
 * Reads the lock for which the session $1 waits. The error of a lock timeout names neither the lock nor its holder.
 * The statement also cancels a wait that outlasts the timeout: a migration can lift `lock_timeout`, as the output of
 * pg_dump does. A prepared transaction has no process: its locks have no pid, and pg_blocking_pids lists it as 0.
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

/** Watches the session `pid` until `work` ends. Returns the session's last wait if `work` has failed for a lock. */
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
