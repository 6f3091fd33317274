/**
 * A write fence is a trigger on each moving table that rejects every change, whichever role makes it. Logical
 * replication does not fire triggers, so it passes the fence of a target.
 */
import pg from 'pg';
import { sqlState } from '../postgres/sql-state.js';
import type { Connections } from './connections.js';
import { tableList, type CopyPlan } from './copy-plan.js';

const schema = 'evolve_fence';

/** A session with this setting passes the fence. */
export const passFence = `SET tristate.passes_fence = 'on'`;

type Side = 'source' | 'target';

/**
 * Waits for the writes in flight, and blocks later ones. The locks belong to open transactions: if their connections
 * end, for example with a crash of this process, the sources accept writes again.
 */
export function blockWrites(holder: Connections, plan: CopyPlan, timeoutMs: number): Promise<void> {
  return holder.inEach(plan.sources, (source) => lockSql(plan, source, 'SHARE ROW EXCLUSIVE', timeoutMs));
}

/** Takes the locks for `openTargets` while the switch can still be given up. A long read would delay them. */
export function lockTargets(holder: Connections, plan: CopyPlan, timeoutMs: number): Promise<void> {
  return holder.inEach(plan.targets, (target) => lockSql(plan, target, 'ACCESS EXCLUSIVE', timeoutMs));
}

/** Lifts the fences, and commits the transactions of `lockTargets`. */
export async function openTargets(holder: Connections, targets: readonly string[]): Promise<void> {
  await liftFences(holder, targets);
  await holder.inEach(targets, () => 'COMMIT');
}

/** Makes the sources read-only for good, and commits the transactions of `blockWrites`. */
export async function fenceSources(holder: Connections, plan: CopyPlan, stage: number): Promise<void> {
  const hint = `This data is read-only: it has moved to the databases of stage ${stage}. Nothing was written.`;
  await holder.inEach(plan.sources, (source) => `${fenceSql(plan, source, 'source', hint)}; COMMIT`);
}

/** Deletes the rows that the migrations have added to the targets, and closes these for all but the copy. */
export function fenceTargets(connections: Connections, plan: CopyPlan): Promise<void> {
  const hint = 'This database still receives a copy. Nothing was written: retry.';
  return connections.inEach(
    plan.targets,
    (target) => `TRUNCATE ${tableList(plan, target)}; ${fenceSql(plan, target, 'target', hint)}`,
  );
}

export function liftFences(connections: Connections, databases: readonly string[]): Promise<void> {
  return connections.inEach(databases, () => `DROP SCHEMA IF EXISTS ${schema} CASCADE`);
}

/** The side as which a database was fenced; undefined if it accepts writes. */
async function readFence(connections: Connections, database: string): Promise<Side | undefined> {
  const text = `SELECT obj_description(oid, 'pg_namespace') AS side FROM pg_namespace WHERE nspname = $1`;
  return (await connections.query<{ side: Side }>(database, text, [schema]))[0]?.side;
}

/** Those of the databases that are fenced as this side. */
export async function fencedAs(
  connections: Connections,
  side: Side,
  databases: readonly string[],
): Promise<string[]> {
  const sides = await Promise.all(databases.map((database) => readFence(connections, database)));
  return databases.filter((_, index) => sides[index] === side);
}

function fenceSql({ tables }: CopyPlan, database: string, side: Side, hint: string): string {
  // An ordinary trigger does not fire in sessions with `session_replication_role = replica`. The copy relies on this to
  // write to a fenced target. On a source, the trigger must always fire, because a database can have that setting as
  // its default, and all its sessions would then bypass the fence.
  const firing = side === 'source' ? 'ENABLE ALWAYS' : 'ENABLE';
  const triggers = (tables.get(database) ?? []).map(
    ({ name }) => `
      CREATE OR REPLACE TRIGGER ${schema} AFTER INSERT OR UPDATE OR DELETE ON ${name} FOR EACH ROW
      WHEN (current_setting('tristate.passes_fence', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION ${schema}.reject();
      ALTER TABLE ${name} ${firing} TRIGGER ${schema}`,
  );
  return `
    CREATE SCHEMA IF NOT EXISTS ${schema};
    COMMENT ON SCHEMA ${schema} IS '${side}';
    CREATE OR REPLACE FUNCTION ${schema}.reject() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      RAISE EXCEPTION '% is read-only', TG_TABLE_NAME
        USING ERRCODE = '${sqlState.readOnlyTransaction}', HINT = ${pg.escapeLiteral(hint)};
    END $$;
    ${triggers.join(';')}`;
}

function lockSql(plan: CopyPlan, database: string, mode: string, timeoutMs: number): string {
  return `BEGIN; SET LOCAL lock_timeout = ${timeoutMs}; LOCK TABLE ${tableList(plan, database)} IN ${mode} MODE`;
}
