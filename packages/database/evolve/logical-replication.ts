/** Copies by logical replication between databases of one server, or of several. All of it needs a superuser. */
import pg from 'pg';
import { conninfoOptions } from '../postgres/session-settings.js';
import type { Connections } from './connections.js';
import { columnList, type CopyPlan } from './copy-plan.js';

/** Publication, slot and subscription of a pair of databases have this prefix and a number. */
const prefix = 'evolve_';

/** Each source publishes a counter. When a target has its latest value, it has all earlier commits too. */
const marks = 'evolve_copy.marks';

/** A subscription is silent while it waits for the copy of a large table. Its sender must not give it up. */
const senderOptions = conninfoOptions({ wal_sender_timeout: 0 });

/** A subscription retries after each error. More errors than this show a lasting one, such as a duplicate key. */
const maxErrors = 20;

/** Sums the errors of a row `stats` of pg_stat_subscription_stats. The names of these columns differ between versions. */
export const errorCountSql = `
  (SELECT sum(value::bigint) FROM jsonb_each_text(to_jsonb(stats)) WHERE key LIKE '%error_count')`;

/** A source with one of its targets. */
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
 * @param conninfoOf how the server of a target connects to a source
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
    // Within one server, a subscription that creates its slot would wait for its own transaction.
    await connections.query(source, `SELECT pg_create_logical_replication_slot($1, 'pgoutput')`, [name]);
  }
  for (const { source, target, name } of pairs) {
    // The statement contains a password.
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
  /** Tables that are copied, and follow their source. */
  readonly readyTables: number;
  /** Rows of the tables that are being copied now. */
  readonly rowsInProgress: number;
  /** Enabled subscriptions that have tables left to copy. */
  readonly copyingSubscriptions: number;
  /** Positions in the sources' logs up to which the targets have applied the commits. */
  readonly applied: string;
}

/**
 * @param waiting subscriptions that are not enabled yet
 * @throws Error if another subscription has stopped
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
 * Commits a mark in each source, which also flushes the log of its server.
 * @returns the check whether all targets have applied everything before it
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

/** Idempotent, and needs no connection of the subscription to its source. */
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

/** Idempotent. Also drops the slots with which PostgreSQL has begun to copy single tables. */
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
