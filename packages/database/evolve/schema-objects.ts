/** Finds the tables, columns, indexes and other objects that a user has added to a database of the shop. */
import type { Connections } from './connections.js';

export interface SchemaObject {
  /** For example `table`, `column` or `index`. */
  readonly kind: string;
  readonly schema: string;
  /** With its schema, for example `account.accounts.owner`. */
  readonly name: string;
  /** The table or view of which it is a part. */
  readonly parent: string | null;
  /** Of a column. */
  readonly type: string | null;
}

/** Leaves out the objects of PostgreSQL, of extensions, of `evolve` itself, and the lists of applied migrations. */
const objectsSql = `
  WITH schemas AS (
    SELECT oid, nspname FROM pg_namespace
    WHERE nspname !~ '^(pg_|information_schema$|evolve_(fence|copy|aside_.*)$)'
  ), of_extensions AS (
    SELECT objid FROM pg_depend WHERE deptype = 'e'
  ), relations AS (
    SELECT class.oid, relkind, nspname AS schema, format('%I.%I', nspname, relname) AS name
    FROM pg_class AS class JOIN schemas ON schemas.oid = relnamespace
    WHERE class.oid NOT IN (TABLE of_extensions) AND relname !~ '^(participant_)?migrations(_id_seq)?$'
  ), parts (kind, relation, name, type) AS (
    SELECT 'column', attrelid, attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped
    UNION ALL SELECT 'constraint', conrelid, conname, NULL FROM pg_constraint WHERE contype <> 'n'
    UNION ALL SELECT 'index', indrelid, relname, NULL FROM pg_index JOIN pg_class ON oid = indexrelid
      WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND conrelid = indrelid)
    UNION ALL SELECT 'trigger', tgrelid, tgname, NULL FROM pg_trigger WHERE NOT tgisinternal AND tgname !~ '^evolve_fence'
    UNION ALL SELECT 'policy', polrelid, polname, NULL FROM pg_policy
    UNION ALL SELECT 'rule', ev_class, rulename, NULL FROM pg_rewrite
  )
  SELECT CASE relkind WHEN 'v' THEN 'view' WHEN 'm' THEN 'materialized view' WHEN 'S' THEN 'sequence' ELSE 'table' END AS kind,
    schema::text, name, NULL AS parent, NULL AS type
  FROM relations WHERE relkind IN ('r', 'p', 'f', 'v', 'm', 'S')
  UNION ALL SELECT kind, schema, format('%s.%I', relations.name, parts.name), relations.name, type
  FROM parts JOIN relations ON oid = relation WHERE relkind = 'r'
  UNION ALL SELECT 'function', nspname, format('%I.%I', nspname, proname), NULL, NULL
  FROM pg_proc JOIN schemas ON schemas.oid = pronamespace WHERE pg_proc.oid NOT IN (TABLE of_extensions)
  UNION ALL SELECT 'extension', '', extname, NULL, NULL FROM pg_extension
    WHERE extname <> 'plpgsql' AND NOT (extname = 'pg_trgm' AND extnamespace::regnamespace::text ~ 'inventory$')
  UNION ALL SELECT 'large objects', '', count(*)::text, NULL, NULL FROM pg_largeobject_metadata HAVING count(*) > 0
  ORDER BY 3, 1`;

export function listObjects(connections: Connections, database: string): Promise<SchemaObject[]> {
  return connections.query<SchemaObject>(database, objectsSql);
}

const describe = ({ kind, name }: SchemaObject): string => `${kind} ${name}`;

/**
 * The objects that the migrations have not created, for example `index orders.orders.by_day in shop`. The parts of
 * such a table are not listed.
 */
export async function findOwnObjects(
  connections: Connections,
  databases: readonly string[],
  ofNewShop: readonly SchemaObject[],
): Promise<string[]> {
  const known = new Set(ofNewShop.map(describe));
  const found: string[] = [];
  for (const database of databases) {
    const own = (await listObjects(connections, database)).filter(
      (one) => !known.has(describe(one)) && (one.parent === null || known.has(`table ${one.parent}`)),
    );
    found.push(...own.map((one) => `${describe(one)} in ${database}`));
  }
  return found;
}

/** The columns of the shop that a schema lacks, or has with another type. A copy needs them as they were. */
export async function findChangedColumns(
  connections: Connections,
  database: string,
  schema: string,
  ofNewShop: readonly SchemaObject[],
): Promise<string[]> {
  const types = new Map((await listObjects(connections, database)).map((one) => [describe(one), one.type]));
  return ofNewShop
    .filter((one) => one.kind === 'column' && one.schema === schema && types.get(describe(one)) !== one.type)
    .map((one) => {
      const type = types.get(describe(one));
      return `${describe(one)} in ${database} ${type === undefined ? 'is missing' : `is ${type} instead of ${one.type}`}`;
    });
}
