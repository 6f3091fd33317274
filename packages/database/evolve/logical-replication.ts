/** Copies tables by logical replication, within one server or across servers. All functions here need a superuser. */
import pg from 'pg';
import { conninfoOptions } from '../postgres/session-settings.js';
import type { Connections } from './connections.js';
import { columnList, type CopyPlan } from './copy-plan.js';

/** The publication, slot and subscription for a source and a target are named with this prefix and a number. */
const prefix = 'evolve_';

/**
 * A table that shows whether a target has caught up. It has one counter for each source, and is replicated with the
 * data. To check, `evolve` increments the counter in the source, and waits for the new value in the target. Commits are
 * replicated in order, so the target then also has all earlier commits.
 */
const marks = 'evolve_copy.marks';

/**
 * Turns off the WAL sender's timeout, because a subscription sends no feedback while it waits for a large table's copy.
 */
const senderOptions = conninfoOptions({ wal_sender_timeout: 0 });

/**
 * A subscription retries after every error. More errors than this indicate a permanent problem, such as a duplicate
 * key.
 */
const maxErrors = 20;

/** Sums the errors of a row `stats` of pg_stat_subscription_stats. The names of these columns differ between versions. */
export const errorCountSql = `
  (SELECT sum(value::bigint) FROM jsonb_each_text(to_jsonb(stats)) WHERE key LIKE '%error_count')`;

/** Returns each pair of a source and a target between which rows are copied. */
function pairsOf({ flows }: CopyPlan): { source: string; target: string }[] {
  return [
    ...new Map(flows.map(({ source, target }) => [`${source} ${target}`, { source, target }])).values(),
  ];
}

export interface Subscription {
  readonly name: string;
  readonly target: string;
}

/**
 * Creates a publication, a replication slot and a subscription for each pair of a source and a target.
 * @param conninfoOf returns the connection string with which a target's server connects to a source
 * @returns the subscriptions, which copy nothing until they are enabled
 */
export async function prepareReplication(
  connections: Connections,
  plan: CopyPlan,
  conninfoOf: (database: string) => string,
): Promise<Subscription[]> {
  await connections.inEach(
    [...plan.sources, ...plan.targets],
    () => `CREATE SCHEMA evolve_copy; CREATE TABLE ${marks} (source text PRIMARY KEY, mark int NOT NULL)`,
  );
  await connections.inEach(plan.sources, () => `INSERT INTO ${marks} VALUES (current_database(), 0)`);
  const pairs = pairsOf(plan).map((pair, index) => ({ ...pair, name: `${prefix}${index + 1}` }));
  for (const { source, target, name } of pairs) {
    const tables = plan.flows
      .filter((flow) => flow.source === source && flow.target === target)
      .map(({ table, inSource }) => `${table.name} (${columnList(table)}) WHERE (${inSource})`);
    await connections.query(source, `CREATE PUBLICATION ${name} FOR TABLE ${marks}, ${tables.join(', ')}`);
    // Create the slot separately. If source and target are on the same server, a CREATE SUBSCRIPTION that creates its
    // slot hangs, because the slot waits for that statement's own transaction.
    await connections.query(source, `SELECT pg_create_logical_replication_slot($1, 'pgoutput')`, [name]);
  }
  for (const { source, target, name } of pairs) {
    // Keep the next statement out of the server's log if it fails, because it contains a password.
    await connections.query(target, 'SET log_min_error_statement = panic');
    await connections.query(
      target,
      `CREATE SUBSCRIPTION ${name} CONNECTION ${pg.escapeLiteral(`${conninfoOf(source)} ${senderOptions}`)} PUBLICATION ${name}
       WITH (create_slot = false, streaming = off, enabled = false)`,
    );
  }
  return pairs;
}

export async function enableSubscription(
  connections: Connections,
  { name, target }: Subscription,
): Promise<void> {
  await connections.query(target, `ALTER SUBSCRIPTION ${name} ENABLE`);
}

export interface CopyProgress {
  readonly tables: number;
  /** The number of tables whose initial copy is complete, and which now receive the source's changes. */
  readonly readyTables: number;
  /** The number of rows copied so far in the tables whose initial copy is in progress. */
  readonly rowsInProgress: number;
  /** The number of enabled subscriptions that still have tables to copy. */
  readonly copyingSubscriptions: number;
  /** The WAL positions in the sources up to which the targets have applied all commits. */
  readonly applied: string;
}

/**
 * Reads the progress of the copy from the targets.
 * @param waiting the subscriptions that have deliberately not been enabled yet
 * @throws Error if any other subscription is disabled, or keeps failing
 */
export async function readCopyProgress(
  connections: Connections,
  { targets }: CopyPlan,
  waiting: readonly Subscription[] = [],
): Promise<CopyProgress> {
  const text = `
    SELECT count(*)::int AS tables, count(*) FILTER (WHERE srsubstate = 'r')::int AS ready,
      count(DISTINCT subid) FILTER (WHERE subenabled AND srsubstate <> 'r')::int AS copying,
      every((subenabled OR pg_subscription.subname = ANY($1)) AND ${errorCountSql} <= ${maxErrors}) AS is_enabled,
      (SELECT coalesce(sum(tuples_processed), 0)::int FROM pg_stat_progress_copy WHERE datname = current_database()) AS rows,
      (SELECT string_agg(remote_lsn::text, ' ') FROM pg_replication_origin_status) AS applied
    FROM pg_subscription_rel JOIN pg_subscription ON oid = srsubid JOIN pg_stat_subscription_stats AS stats ON subid = oid`;
  const progress = { tables: 0, readyTables: 0, rowsInProgress: 0, copyingSubscriptions: 0, applied: '' };
  for (const target of targets) {
    const [row] = await connections.query<{
      tables: number;
      ready: number;
      rows: number;
      copying: number;
      applied: string | null;
      is_enabled: boolean;
    }>(target, text, [waiting.map(({ name }) => name)]);
    if (row?.is_enabled !== true)
      throw new Error(`The replication to ${target} has stopped. The log of PostgreSQL has the reason.`);
    progress.tables += row.tables;
    progress.readyTables += row.ready;
    progress.rowsInProgress += row.rows;
    progress.copyingSubscriptions += row.copying;
    progress.applied += `${row.applied} `;
  }
  return progress;
}

/**
 * Increments the counter in `marks` in each source. That commit also flushes the WAL of the source's server.
 * @returns a function that tells whether all targets have applied every commit up to the increment
 */
export async function setMark(connections: Connections, plan: CopyPlan): Promise<() => Promise<boolean>> {
  const written = new Map<string, number | undefined>();
  for (const source of plan.sources) {
    const [row] = await connections.query<{ mark: number }>(
      source,
      `UPDATE ${marks} SET mark = mark + 1 RETURNING mark`,
    );
    written.set(source, row?.mark);
  }
  return async () => {
    for (const { source, target } of pairsOf(plan)) {
      const text = `SELECT FROM ${marks} WHERE source = $1 AND mark >= $2`;
      if ((await connections.query(target, text, [source, written.get(source)])).length === 0) return false;
    }
    return true;
  };
}

/** Drops the subscriptions of `evolve`, even if they cannot reach their sources. Idempotent. */
export async function dropSubscriptions(connections: Connections, targets: readonly string[]): Promise<void> {
  const own = `
    SELECT subname FROM pg_subscription JOIN pg_database ON pg_database.oid = subdbid
    WHERE datname = current_database() AND starts_with(subname, $1)`;
  for (const target of targets) {
    for (const { subname } of await connections.query<{ subname: string }>(target, own, [prefix])) {
      await connections.query(target, `ALTER SUBSCRIPTION ${subname} DISABLE`);
      await connections.query(target, `ALTER SUBSCRIPTION ${subname} SET (slot_name = NONE)`);
      await connections.query(target, `DROP SUBSCRIPTION ${subname}`);
    }
    await connections.query(target, 'DROP SCHEMA IF EXISTS evolve_copy CASCADE');
  }
}

/**
 * Drops the publications and replication slots of `evolve`, including the slots that PostgreSQL has created for the
 * initial copy of single tables. Idempotent.
 */
export async function dropPublications(connections: Connections, sources: readonly string[]): Promise<void> {
  const slots = `
    FROM pg_replication_slots
    WHERE database = current_database() AND (starts_with(slot_name, $1) OR slot_name ~ '^pg_\\d+_sync_')`;
  const own = 'SELECT pubname FROM pg_publication WHERE starts_with(pubname, $1)';
  for (const source of sources) {
    await connections.query(source, `SELECT pg_terminate_backend(active_pid, 5000) ${slots}`, [prefix]);
    await connections.query(source, `SELECT pg_drop_replication_slot(slot_name) ${slots}`, [prefix]);
    for (const { pubname } of await connections.query<{ pubname: string }>(source, own, [prefix]))
      await connections.query(source, `DROP PUBLICATION ${pubname}`);
    await connections.query(source, 'DROP SCHEMA IF EXISTS evolve_copy CASCADE');
  }
}
