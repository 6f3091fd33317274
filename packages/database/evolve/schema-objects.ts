/** Finds the tables, columns, indexes and other objects that a user has added to a database of the shop. */
import { contextNames } from '../config.js';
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
  /**
   * True if a migration has presumably created this object: its schema has a table of applied migrations, and the
   * object is not known to belong to a role other than the database's owner.
   */
  readonly isMigrated: boolean;
}

/** Leaves out the objects of PostgreSQL, of extensions, of `evolve` itself, and the lists of applied migrations. */
const objectsSql = `
  WITH schemas AS (
    SELECT oid, nspname FROM pg_namespace
    WHERE nspname !~ '^(pg_|information_schema$|evolve_(fence|copy|aside_.*)$)'
  ), of_extensions AS (
    SELECT objid FROM pg_depend WHERE deptype = 'e'
  ), migration_lists AS (
    SELECT class.oid, nspname, relname
    FROM pg_class AS class JOIN schemas ON schemas.oid = relnamespace JOIN pg_attribute ON attrelid = class.oid
    WHERE relname ~ '^(\\w+_)?migrations$' AND attname = 'run_on' AND nspname <> 'public'
  ), relations AS (
    SELECT class.oid, relkind, relowner, nspname AS schema, format('%I.%I', nspname, relname) AS name
    FROM pg_class AS class JOIN schemas ON schemas.oid = relnamespace
    WHERE class.oid NOT IN (TABLE of_extensions)
      AND (nspname, regexp_replace(relname, '_id_seq$', '')) NOT IN (SELECT nspname, relname FROM migration_lists)
  ), parts (kind, relation, name, type) AS (
    SELECT 'column', attrelid, attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped
    UNION ALL SELECT 'constraint', conrelid, conname, NULL FROM pg_constraint WHERE contype <> 'n'
    UNION ALL SELECT 'index', indrelid, relname, NULL FROM pg_index JOIN pg_class ON oid = indexrelid
      WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND conrelid = indrelid)
    UNION ALL SELECT 'trigger', tgrelid, tgname, NULL FROM pg_trigger WHERE NOT tgisinternal AND tgname !~ '^evolve_fence'
    UNION ALL SELECT 'policy', polrelid, polname, NULL FROM pg_policy
    UNION ALL SELECT 'rule', ev_class, rulename, NULL FROM pg_rewrite
  ), objects (kind, schema, name, parent, type, owner) AS (
    SELECT CASE relkind WHEN 'v' THEN 'view' WHEN 'm' THEN 'materialized view' WHEN 'S' THEN 'sequence' ELSE 'table' END,
      schema::text, name, NULL, NULL, relowner
    FROM relations WHERE relkind IN ('r', 'p', 'f', 'v', 'm', 'S')
    UNION ALL SELECT kind, schema, format('%s.%I', relations.name, parts.name), relations.name, type, relowner
    FROM parts JOIN relations ON oid = relation WHERE relkind = 'r'
    UNION ALL SELECT 'function', nspname, format('%I.%I', nspname, proname), NULL, NULL, proowner
    FROM pg_proc JOIN schemas ON schemas.oid = pronamespace WHERE pg_proc.oid NOT IN (TABLE of_extensions)
    -- All other members of a schema, such as types, operators and collations.
    UNION ALL SELECT member.type, nspname, identity, NULL, NULL, NULL
    FROM pg_depend JOIN schemas ON refclassid = 'pg_namespace'::regclass AND refobjid = schemas.oid,
      pg_identify_object(classid, objid, 0) AS member
    WHERE deptype = 'n' AND objid NOT IN (TABLE of_extensions)
      AND classid NOT IN ('pg_class'::regclass, 'pg_proc'::regclass, 'pg_extension'::regclass)
    UNION ALL SELECT 'schema', nspname, quote_ident(nspname), NULL, NULL, NULL FROM schemas
    WHERE nspname <> 'public' AND oid NOT IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass)
      AND nspname NOT IN (${contextNames.map((name) => `'${name}'`).join(', ')}, 'coordinator')
    UNION ALL SELECT kind, '', name, NULL, NULL, NULL FROM (
      SELECT 'extension' AS kind, extname::text AS name FROM pg_extension
        WHERE extname <> 'plpgsql' AND NOT (extname = 'pg_trgm' AND extnamespace::regnamespace::text ~ 'inventory$')
      UNION ALL SELECT 'large objects', count(*)::text FROM pg_largeobject_metadata HAVING count(*) > 0
      UNION ALL SELECT 'publication', pubname FROM pg_publication WHERE pubname !~ '^evolve_'
      UNION ALL SELECT 'subscription', subname FROM pg_subscription JOIN pg_database ON pg_database.oid = subdbid
        WHERE datname = current_database() AND subname !~ '^evolve_'
      UNION ALL SELECT 'event trigger', evtname FROM pg_event_trigger
      UNION ALL SELECT 'foreign server', srvname FROM pg_foreign_server
    ) AS of_database
  )
  SELECT kind, schema, name, parent, type,
    schema IN (SELECT nspname FROM migration_lists) AND coalesce(owner, datdba) = datdba AS "isMigrated"
  FROM objects, pg_database WHERE datname = current_database()
  ORDER BY 3, 1`;

export function listObjects(connections: Connections, database: string): Promise<SchemaObject[]> {
  return connections.query<SchemaObject>(database, objectsSql);
}

export const describeObject = ({ kind, name }: SchemaObject): string => `${kind} ${name}`;

/**
 * The objects that the migrations have not created, for example `index orders.orders.by_day in shop`. The parts of
 * such a table are not listed. In a database without the shop's tables, such as the coordinator's or that of an added
 * service, the objects of that service's migrations are not listed either.
 */
export async function findOwnObjects(
  connections: Connections,
  databases: readonly string[],
  ofNewShop: readonly SchemaObject[],
): Promise<string[]> {
  const known = new Set(ofNewShop.map(describeObject));
  const found: string[] = [];
  for (const database of databases) {
    const objects = await listObjects(connections, database);
    const isOfShop = objects.some((one) => known.has(describeObject(one)));
    const own = objects
      .filter(
        (one) => !known.has(describeObject(one)) && (one.parent === null || known.has(`table ${one.parent}`)),
      )
      .filter(({ isMigrated }) => isOfShop || !isMigrated);
    found.push(...own.map((one) => `${describeObject(one)} in ${database}`));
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
  const types = new Map(
    (await listObjects(connections, database)).map((one) => [describeObject(one), one.type]),
  );
  return ofNewShop
    .filter(
      (one) => one.kind === 'column' && one.schema === schema && types.get(describeObject(one)) !== one.type,
    )
    .map((one) => {
      const type = types.get(describeObject(one));
      return `${describeObject(one)} in ${database} ${type === undefined ? 'is missing' : `is ${type} instead of ${one.type}`}`;
    });
}

/**
 * Returns the statements that restore the columns that `findChangedColumns` reports. A missing column is added with the
 * default value that it has in a new shop.
 */
export async function restoreColumnsSql(
  connections: Connections,
  database: string,
  schema: string,
  newShop: { readonly objects: readonly SchemaObject[]; readonly defaults: ReadonlyMap<string, string> },
): Promise<string[]> {
  const types = new Map(
    (await listObjects(connections, database)).map((one) => [describeObject(one), one.type]),
  );
  return newShop.objects.flatMap((one) => {
    const type = types.get(describeObject(one));
    if (one.kind !== 'column' || one.schema !== schema || type === one.type) return [];
    const column = one.name.slice(`${one.parent}.`.length);
    return type === undefined
      ? `ALTER TABLE ${one.parent} ADD ${column} ${one.type} DEFAULT ${newShop.defaults.get(one.name) ?? 'NULL'}`
      : `ALTER TABLE ${one.parent} ALTER ${column} TYPE ${one.type} USING ${column}::${one.type}`;
  });
}
