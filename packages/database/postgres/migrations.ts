import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type pg from 'pg';
import type { Logger } from 'pino';
import { readTextFile } from '#input/text-file.js';
import { requireUtf8 } from './require-utf8.js';
import { changeSchema } from './schema-change.js';

/** dist/packages/database/postgres is four folders below the project. */
export const projectRoot = fileURLToPath(new URL('../../../../', import.meta.url));

/**
 * A relative path starts at this package if the folder exists there, and otherwise at the working folder.
 *
 * @throws Error if neither has the folder
 */
export function locateMigrations(directory: string): string {
  const places = [...new Set([resolve(projectRoot, directory), resolve(directory)])];
  const found = places.find((place) => statSync(place, { throwIfNoEntry: false })?.isDirectory());
  if (found !== undefined) return found;
  throw new Error(
    `There is no folder of migrations at ${places.join(' or ')}: correct "${directory}" in the option \`migrations\` of DatabaseModule`,
  );
}

/** The swap, lock and backup files that editors and git leave beside a migration. */
const editorFiles = /^(\..*|.*([~#]|\.bak|\.orig|\.tmp))$/;

/**
 * Applies the SQL files of `directory` to `schema`. Instances that start at the
 * same time take an advisory lock: one migrates, and the others find nothing left to do.
 *
 * @param table records the applied files, in `schema`. Each directory of a schema needs its own.
 * @throws UnsupportedEncoding, or an Error that reports who holds the lock that blocks the migration
 */
export async function migrate(
  server: { readonly connectionString: string },
  schema: string,
  directory: string,
  logger: Logger,
  table = 'migrations',
): Promise<void> {
  const isNeeded = async (client: pg.Client): Promise<boolean> => {
    await requireUtf8(client);
    return !(await isUpToDate(client, `${schema}.${table}`, directory));
  };
  const apply = async (client: pg.Client): Promise<void> => {
    await keepRecordedOrder(client, `${schema}.${table}`);
    const unwritten = await findUnwritten(await readApplied(client, `${schema}.${table}`), directory);
    // Loading takes 0.3 s, and most starts have nothing to migrate.
    const { runner } = await import('node-pg-migrate');
    let current = '';
    const loader = async (files: string[]): Promise<Migration[]> =>
      files.map((file) => load(file, () => (current = file)));
    const applied = await runner({
      dbClient: client,
      dir: locateMigrations(directory),
      ignorePattern: [editorFiles.source, ...unwritten.map((file) => `^${RegExp.escape(file)}$`)].join('|'),
      migrationLoaderStrategies: [{ extensions: ['.sql'], loader }],
      direction: 'up',
      migrationsTable: table,
      migrationsSchema: schema,
      createMigrationsSchema: true,
      schema,
      createSchema: true,
      noLock: true,
      log: () => undefined,
    }).catch((error: unknown) => {
      // The error keeps its SQLSTATE, by which the caller decides on a retry.
      if (error instanceof Error && 'severity' in error && current !== '')
        error.message = `${current}: ${error.message}`;
      throw error;
    });
    if (applied.length > 0)
      logger.info({ schema, migrations: applied.map(({ name }) => name) }, 'schema migrated');
  };
  await changeSchema(server, { name: `The migration of ${schema}`, isNeeded, apply }, logger);
}

interface Migration {
  readonly id: string;
  readonly filePaths: string[];
  readonly actions: { readonly up: (builder: { sql(text: string): void }) => void };
}

const maxMigrationBytes = 256 * 2 ** 20;

/** Does what node-pg-migrate does for an SQL file, but reads it as editors save it, for example with a byte order mark. */
function load(file: string, onBegin: () => void): Migration {
  const up: Migration['actions']['up'] = (builder) => {
    const text = readTextFile(file, maxMigrationBytes);
    const start = Math.max(0, text.search(/^\s*--[\s-]*up\s+migration/im));
    const [upSql = ''] = text.slice(start).split(/^\s*--[\s-]*down\s+migration/im);
    onBegin();
    builder.sql(upSql);
  };
  return { id: file, filePaths: [file], actions: { up } };
}

/**
 * Raises the `run_on` timestamps of the applied migrations where needed, so that they never decrease.
 *
 * node-pg-migrate sorts the applied migrations by `run_on`, which is a local time, and fails if that order differs from
 * the order of the files. Sessions now use UTC. If an earlier release wrote `run_on` in a time zone east of UTC, a
 * newer migration can have an earlier timestamp.
 */
async function keepRecordedOrder(client: pg.Client, table: string): Promise<void> {
  if (!(await hasTable(client, table))) return;
  await client.query(`
    UPDATE ${table} AS applied SET run_on = ordered.run_on
    FROM (SELECT id, max(run_on) OVER (ORDER BY id) AS run_on FROM ${table}) AS ordered
    WHERE ordered.id = applied.id AND ordered.run_on > applied.run_on`);
}

async function hasTable(client: pg.Client, table: string): Promise<boolean> {
  return (await client.query('SELECT WHERE to_regclass($1) IS NOT NULL', [table])).rows.length > 0;
}

async function isUpToDate(client: pg.Client, table: string, directory: string): Promise<boolean> {
  return (await hasTable(client, table)) && listsAllFiles(await readApplied(client, table), directory);
}

async function readApplied(client: pg.Client, table: string): Promise<{ name: string }[]> {
  if (!(await hasTable(client, table))) return [];
  return (await client.query<{ name: string }>(`SELECT name FROM ${table}`)).rows;
}

/** False for a file of nothing but comments and blanks. */
export function hasStatements(sql: string): boolean {
  return /\S/.test(sql.replace(/--.*|\/\*[^]*?\*\//g, ''));
}

/**
 * Returns the last files of `directory` if they have no statement yet. Their author has only just created them. Once
 * recorded as applied, their statements would never run.
 */
async function findUnwritten(applied: readonly { name: string }[], directory: string): Promise<string[]> {
  const files = (await readdir(locateMigrations(directory))).filter((file) => !editorFiles.test(file));
  const unwritten: string[] = [];
  for (const file of files.sort((one, other) => other.localeCompare(one, 'en', { numeric: true }))) {
    if (applied.some(({ name }) => name === basename(file, '.sql'))) break;
    if (hasStatements(readTextFile(join(locateMigrations(directory), file), maxMigrationBytes))) break;
    unwritten.push(file);
  }
  return unwritten;
}

/** True if the rows of a migrations table name every file of `directory` that is to be applied. */
export async function listsAllFiles(rows: readonly { name: string }[], directory: string): Promise<boolean> {
  const applied = new Set(rows.map(({ name }) => name));
  const files = await readdir(locateMigrations(directory));
  const unwritten = await findUnwritten(rows, directory);
  return files.every(
    (file) => editorFiles.test(file) || unwritten.includes(file) || applied.has(basename(file, '.sql')),
  );
}
