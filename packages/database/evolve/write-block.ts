/**
 * A write block is a trigger that rejects every change to a table whose data is being moved, whichever role makes the
 * change. Logical replication does not fire ordinary triggers, so the copy can still write to a blocked target.
 */
import pg from 'pg';
import { sqlState } from '../postgres/sql-state.js';
import type { Connections } from './connections.js';
import { tableList, type CopyPlan } from './copy-plan.js';

/** Existing user databases contain this schema name and the setting name in `bypassWriteBlock`. Rename neither. */
const schema = 'evolve_fence';

/** A session with this setting bypasses the write block. */
export const bypassWriteBlock = `SET tristate.passes_fence = 'on'`;

type Side = 'source' | 'target';

/**
 * Locks the source tables, which waits for the writes in flight and holds up later writes. The locks belong to open
 * transactions. If `holder` disconnects, for example because this process crashes, the sources accept writes again.
 */
export function lockSources(holder: Connections, plan: CopyPlan, timeoutMs: number): Promise<void> {
  return holder.inEach(plan.sources, (source) => lockSql(plan, source, 'SHARE ROW EXCLUSIVE', timeoutMs));
}

/**
 * Takes the locks that `openTargets` needs. A long read could delay these locks. So they are taken before the shop
 * switches to the targets, while `evolve` can still give up and resume the paused requests on the sources.
 */
export function lockTargets(holder: Connections, plan: CopyPlan, timeoutMs: number): Promise<void> {
  return holder.inEach(plan.targets, (target) => lockSql(plan, target, 'ACCESS EXCLUSIVE', timeoutMs));
}

/** Removes the write blocks, and commits the transactions of `lockTargets`. */
export async function openTargets(holder: Connections, targets: readonly string[]): Promise<void> {
  await removeWriteBlocks(holder, targets);
  await holder.inEach(targets, () => 'COMMIT');
}

/** Makes the sources permanently read-only, and commits the transactions of `lockSources`. */
export async function blockSourceWrites(holder: Connections, plan: CopyPlan, stage: number): Promise<void> {
  const hint = `This data is read-only: it has moved to the databases of stage ${stage}. Nothing was written.`;
  await holder.inEach(plan.sources, (source) => `${writeBlockSql(plan, source, 'source', hint)}; COMMIT`);
}

/** Deletes the seed data from the targets, and blocks all writes to them except for the copy's writes. */
export function blockTargetWrites(connections: Connections, plan: CopyPlan): Promise<void> {
  const hint = 'This database still receives a copy. Nothing was written: retry.';
  return connections.inEach(
    plan.targets,
    (target) => `TRUNCATE ${tableList(plan, target)}; ${writeBlockSql(plan, target, 'target', hint)}`,
  );
}

export function removeWriteBlocks(connections: Connections, databases: readonly string[]): Promise<void> {
  return connections.inEach(databases, () => `DROP SCHEMA IF EXISTS ${schema} CASCADE`);
}

/** Returns whether a database is write-blocked as the source or as the target of a move, or undefined if it is writable. */
async function readWriteBlock(connections: Connections, database: string): Promise<Side | undefined> {
  const text = `SELECT obj_description(oid, 'pg_namespace') AS side FROM pg_namespace WHERE nspname = $1`;
  return (await connections.query<{ side: Side }>(database, text, [schema]))[0]?.side;
}

/** Returns the databases that are write-blocked as the given side of a move: as its source, or as its target. */
export async function writeBlockedAs(
  connections: Connections,
  side: Side,
  databases: readonly string[],
): Promise<string[]> {
  const sides = await Promise.all(databases.map((database) => readWriteBlock(connections, database)));
  return databases.filter((_, index) => sides[index] === side);
}

function writeBlockSql({ tables }: CopyPlan, database: string, side: Side, hint: string): string {
  // An ordinary trigger does not fire in sessions with `session_replication_role = replica`. The copy relies on this to
  // write to a blocked target. On a source, the trigger must always fire, because a database can have that setting as
  // its default, and all its sessions would then bypass the write block.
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
