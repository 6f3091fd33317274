import pg from 'pg';
import type { Connections } from './connections.js';
import { sourcesOf, targetsOf, type Move } from './moves.js';

/** A table to copy. All names in it are already quoted for SQL. */
export interface Table {
  /** The table's name, qualified with its schema. */
  readonly name: string;
  /** The columns that are copied. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly key: readonly string[];
  /**
   * The column with the order id that determines a row's shard. If it is undefined, every shard has a copy of all rows.
   */
  readonly shardKey: string | undefined;
}

/** The rows of a table that go from one database to another. */
export interface Flow {
  readonly table: Table;
  readonly source: string;
  readonly target: string;
  /** The SQL conditions that select these rows in the source and in the target. */
  readonly inSource: string;
  readonly inTarget: string;
}

export interface CopyPlan {
  readonly sources: readonly string[];
  readonly targets: readonly string[];
  readonly flows: readonly Flow[];
  /** The tables to copy, by the name of their source or target database. */
  readonly tables: ReadonlyMap<string, readonly Table[]>;
}

interface TableRow {
  name: string;
  columns: { name: string; type: string }[];
  key: string[] | null;
  has_uuid_key: boolean;
  has_sequence: boolean;
}

/**
 * Lists the tables and columns of a schema that must be copied. The migration history and `participant_term` are left
 * out, because they describe one particular database and its coordinator. Generated columns are left out because the
 * target computes them. So are columns of type xid8: the search index finds new rows by their transaction id, which
 * must therefore be an id of the target.
 */
const catalogue = `
  SELECT format('%I.%I', nspname, relname) AS name,
    (SELECT coalesce(json_agg(json_build_object('name', quote_ident(attname), 'type', format_type(atttypid, atttypmod)) ORDER BY attname), '[]')
     FROM pg_attribute WHERE attrelid = class.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
       AND atttypid <> 'xid8'::regtype) AS columns,
    (SELECT json_agg(quote_ident(attname) ORDER BY array_position(conkey, attnum))
     FROM pg_attribute WHERE attrelid = class.oid AND attnum = ANY (conkey)) AS key,
    EXISTS (SELECT FROM pg_attribute WHERE attrelid = class.oid AND attnum = conkey[1] AND atttypid = 'uuid'::regtype)
      AS has_uuid_key,
    EXISTS (SELECT FROM pg_depend JOIN pg_sequence ON seqrelid = objid
            WHERE classid = 'pg_class'::regclass AND refobjid = class.oid) AS has_sequence
  FROM pg_class AS class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    LEFT JOIN pg_constraint ON conrelid = class.oid AND contype = 'p'
  WHERE nspname = $1 AND relkind = 'r' AND relname NOT LIKE '%migrations' AND relname <> 'participant_term'
  ORDER BY relname`;

/** The tables that have a UUID key but are not sharded. The retention job writes the same rows to every shard. */
const unsharded = new Set(['orders.retained']);

/**
 * Plans which rows go from which source to which target. The tables are read from the targets' system catalog, which
 * matches a new shop. Tables and columns that a user has added to a source are therefore not copied.
 *
 * @throws Error if a database lacks a column, or a table cannot be copied
 */
export async function planCopy(connections: Connections, moves: readonly Move[]): Promise<CopyPlan> {
  const tables = new Map<string, Table[]>();
  const flows: Flow[] = [];
  for (const move of moves) {
    let copied: Table[] | undefined;
    for (const database of [...move.to, ...move.from]) {
      const found = await connections.query<TableRow>(database, catalogue, [move.context]);
      copied ??= found.map(toTable);
      const present = columnsOf(found);
      const missing = columnsOf(copied).filter((column) => !present.includes(column));
      if (missing.length > 0)
        throw new Error(
          `The database ${database} lacks these columns of ${move.to[0]}: ${missing.join(', ')}.`,
        );
      tables.set(database, [...(tables.get(database) ?? []), ...copied]);
    }
    flows.push(...(copied ?? []).flatMap((table) => flowsOf(table, move)));
  }
  return { sources: sourcesOf(moves), targets: targetsOf(moves), flows, tables };
}

/** Describes each column of these tables, for example `account.accounts.owner (text)`. */
function columnsOf(tables: readonly Pick<Table, 'name' | 'columns'>[]): string[] {
  return tables.flatMap((table) => table.columns.map(({ name, type }) => `${table.name}.${name} (${type})`));
}

export function tableList({ tables }: CopyPlan, database: string): string {
  return (tables.get(database) ?? []).map(({ name }) => name).join(', ');
}

export function columnList({ columns }: Table): string {
  return columns.map(({ name }) => name).join(', ');
}

/** Counts the rows to copy. A row of which every shard has a copy is counted once. */
export async function countRows(connections: Connections, { flows }: CopyPlan): Promise<number> {
  const counted = new Map(flows.map((flow) => [`${flow.source} ${flow.table.name}`, flow]));
  let sum = 0;
  for (const { source, table } of counted.values()) {
    const [row] = await connections.query<{ rows: string }>(
      source,
      `SELECT count(*) AS rows FROM ${table.name}`,
    );
    sum += Number(row?.rows);
  }
  return sum;
}

/** Runs ANALYZE on the large target tables. Without statistics, the first queries would be planned for empty tables. */
export async function analyzeTargets(connections: Connections, plan: CopyPlan): Promise<void> {
  for (const target of plan.targets) {
    const names = (plan.tables.get(target) ?? []).map(({ name }) => pg.escapeLiteral(name));
    const large = await connections.query<{ name: string }>(
      target,
      `SELECT name FROM unnest(ARRAY[${names.join()}]) AS name WHERE pg_relation_size(name::regclass) > 100000`,
    );
    for (const { name } of large) await connections.query(target, `ANALYZE ${name}`);
  }
}

function toTable({ name, columns, key, has_uuid_key, has_sequence }: TableRow): Table {
  if (key === null || has_sequence)
    throw new Error(`The table ${name} cannot be copied: it needs a primary key, and must have no sequence.`);
  return { name, columns, key, shardKey: has_uuid_key && !unsharded.has(name) ? key[0] : undefined };
}

function flowsOf(table: Table, { from, to }: Move): Flow[] {
  const { shardKey } = table;
  // The last byte of an order's id is its bucket, as in services/order/domain/order-shards.ts.
  const inShard = (index: number, { length }: readonly string[]): string =>
    shardKey === undefined || length === 1
      ? 'true'
      : `get_byte(uuid_send(${shardKey}), 15) % ${length} = ${index}`;
  return (shardKey === undefined ? from.slice(0, 1) : from).flatMap((source, sourceIndex) =>
    to.map((target, targetIndex) => ({
      table,
      source,
      target,
      inSource: inShard(targetIndex, to),
      inTarget: inShard(sourceIndex, from),
    })),
  );
}
