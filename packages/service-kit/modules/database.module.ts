import { Module, type OnApplicationShutdown } from '@nestjs/common';
import type { ConsistencyConfig } from '#database/config.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { ContextDatabases, openContextDatabases } from '#database/contexts/context-databases.js';
import { Database } from '#database/postgres/database.js';
import { locateMigrations } from '#database/postgres/migrations.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import { readConsistencyConfig } from '../config/consistency-config.js';
import { readDatabaseConfig, type Databases, type DatabaseServer } from '../config/database-config.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Health } from '../health/health.js';
import { currentReading } from '../logging/correlation.js';
import { loggerOfNest } from '../logging/logger-of-nest.js';
import { Logger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import { Schemas, schemasByDatabase, type SchemaMigrations } from '../process/schemas.js';
import { optional, typedFactory } from '../process/typed-factory.js';
import { configurableModule } from './configurable-module.js';

export interface DatabaseOptions extends DatabaseServer {
  /** They are applied in this order, before any provider gets the database. */
  readonly migrations?: readonly SchemaMigrations[];
}

abstract class DatabaseModuleConfig {
  abstract readonly databases: Databases;
  abstract readonly consistency: ConsistencyConfig;
  abstract readonly migrations: readonly SchemaMigrations[];
}

function complete({ migrations = [], ...server }: DatabaseOptions): DatabaseModuleConfig {
  return {
    databases: readDatabaseConfig(server),
    consistency: readConsistencyConfig(),
    migrations: migrations.map((schema) => ({ ...schema, directory: locateMigrations(schema.directory) })),
  };
}

/** Connects to PostgreSQL, and migrates it. It also works without `ServiceModule`, in any Nest application. */
@Module({
  providers: [
    typedFactory({
      provide: ContextDatabases,
      inject: [
        DatabaseModuleConfig,
        optional(InstanceConfig),
        optional(Metrics),
        optional(Logger),
        optional(Health),
      ],
      useFactory: open,
    }),
    typedFactory({
      provide: Database,
      inject: [ContextDatabases],
      useFactory: ({ first }) => first.database,
    }),
    typedFactory({
      provide: ConsistentReader,
      inject: [ContextDatabases],
      useFactory: ({ first }) => first.reader,
    }),
  ],
  exports: [ContextDatabases, Database, ConsistentReader],
})
export class DatabaseModule
  extends configurableModule<DatabaseOptions>(DatabaseModuleConfig, complete)
  implements OnApplicationShutdown
{
  constructor(private readonly databases: ContextDatabases) {
    super();
  }

  onApplicationShutdown(): Promise<void> {
    return this.databases.close();
  }
}

async function open(
  config: DatabaseModuleConfig,
  { name }: Pick<InstanceConfig, 'name'> = { name: 'tristate' },
  metrics = new Metrics({ service: name, process: name }),
  logger = loggerOfNest('DatabaseModule'),
  health?: Health,
): Promise<ContextDatabases> {
  const databases = openContextDatabases({ name, ...config.databases }, config.consistency, {
    metrics,
    logger,
    currentReading,
  });
  const all = Array.from(
    schemasByDatabase(config.migrations, databases),
    ([database, migrations]) => new Schemas(database, migrations, logger),
  );
  try {
    for (const schemas of all) await untilReachable(() => schemas.bringUpToDate(), logger);
  } catch (error) {
    // Nest calls no hook after a failed start.
    await databases.close();
    throw error;
  }
  health?.register('postgres', () => databases.ping());
  health?.register('tables', async () => {
    await Promise.all(all.map((schemas) => schemas.check()));
  });
  health?.onWarmUp(() => databases.warmUp());
  return databases;
}
