import { acknowledgesNothing } from '#database/postgres/sql.js';
import { contextNames } from '#database/config.js';
import type { ContextDatabases } from '#database/contexts/context-databases.js';
import type { Logger } from '../logging/logger.js';
import { Problem } from '#contract/errors/problem.js';
import type { Database, Statement } from '#database/postgres/database.js';
import { listsAllFiles, migrate } from '#database/postgres/migrations.js';

/**
 * A schema with the folder of its migrations, from the checkout or from the working folder. A context has a schema of the same
 * name.
 */
export interface SchemaMigrations {
  readonly schema: string;
  readonly directory: string;
  /** Table that records the applied migrations. Default: `migrations`. */
  readonly table?: string;
}

/**
 * Assigns schemas to databases: those of a context to each of its shards, the others to the first database.
 */
export function schemasByDatabase(
  migrations: readonly SchemaMigrations[],
  databases: ContextDatabases,
): ReadonlyMap<Database, readonly SchemaMigrations[]> {
  const placed = new Map<Database, SchemaMigrations[]>();
  for (const migration of migrations) {
    const context = contextNames.find((name) => name === migration.schema);
    for (const { database } of context === undefined ? [databases.first] : databases.shardsOf(context))
      placed.getOrInsert(database, []).push(migration);
  }
  return placed;
}

const missingTables: Statement<{ missing: string | null }> = {
  name: 'missing-tables',
  text: `SELECT string_agg(name, ', ') AS missing FROM unnest($1::text[]) AS name WHERE to_regclass(name) IS NULL`,
  writersOf: acknowledgesNothing,
};

/**
 * Migrates the schemas of a database, also after the promotion of a replica that had not replayed the latest
 * migration.
 */
export class Schemas {
  private latest = Promise.resolve();
  private isMigrating = false;

  constructor(
    private readonly database: Database,
    private readonly schemas: readonly SchemaMigrations[],
    private readonly logger: Logger,
  ) {}

  /** Resolves when the schemas of the primary are up to date. Waits for a primary. */
  async bringUpToDate(): Promise<void> {
    await this.migrateAll();
    this.database.members.onEpoch(() => {
      this.latest = this.latest.then(async () => {
        if (!(await this.areUpToDate().catch(() => false))) await this.migrateAgain();
      });
    });
  }

  /**
   * Rejects while the database lacks a schema, and migrates it again. A server that has lost its data starts empty, and
   * only this check notices it.
   */
  async check(): Promise<void> {
    const { database, schemas } = this;
    const names = schemas.map(({ schema, table = 'migrations' }) => `${schema}.${table}`);
    // Without a primary, replicas may still answer reads. Another check covers the connection.
    const [row] = await database.run(missingTables, [names]).catch(() => []);
    const missing = row?.missing ?? undefined;
    // The first migration creates the tables that are looked for, and not yet all others.
    if (this.isMigrating) throw new Problem('upstream-unavailable', 'The tables are created again');
    if (missing === undefined) return;
    this.logger.warn({ missing }, 'the database has lost its tables: they are created again');
    this.isMigrating = true;
    void this.migrateAgain().finally(() => {
      this.isMigrating = false;
    });
    throw new Problem('upstream-unavailable', `The database lacks ${missing}`);
  }

  /** Uses the pool, because the sessions that `migrate` opens would compete with the first orders on a new primary. */
  private async areUpToDate(): Promise<boolean> {
    await this.database.start();
    for (const { schema, directory, table = 'migrations' } of this.schemas) {
      const applied: Statement<{ name: string }> = {
        name: `applied-${schema}.${table}`,
        text: `SELECT name FROM ${schema}.${table}`,
        writersOf: acknowledgesNothing,
      };
      if (!(await listsAllFiles(await this.database.run(applied, []), directory))) return false;
    }
    return true;
  }

  private async migrateAll(): Promise<void> {
    const { database, schemas, logger } = this;
    for (let epoch = -1; epoch !== database.members.epoch;) {
      await database.start();
      // A process that has nothing to migrate also starts while no replica can confirm a write.
      if (database.refusal() !== undefined && !(await this.areUpToDate().catch(() => false)))
        await database.untilWritable();
      ({ epoch } = database.members);
      for (const { schema, directory, table } of schemas)
        await migrate(database, schema, directory, logger, table);
    }
  }

  private async migrateAgain(): Promise<void> {
    try {
      await this.migrateAll();
    } catch (error) {
      this.logger.error({ err: error }, 'the schemas of a new primary could not be looked at');
    }
  }
}
