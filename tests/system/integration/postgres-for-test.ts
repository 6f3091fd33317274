import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import pg from 'pg';
import { prepareDataFolders } from '#launcher/state/data-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { createCluster } from '#launcher/postgres/create-cluster.js';
import { asSuperuser, createDatabases, databaseEnvironment } from '#launcher/postgres/roles.js';
import { planServer } from '#launcher/postgres/server.js';
import { openStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import type { DatabaseConfig } from '#database/config.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { Database } from '#database/postgres/database.js';
import { migrate } from '#database/postgres/migrations.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { timedStart } from '../../support/jest/start-times.js';
import { ServerForTest } from './server-for-test.js';

export const silent = createLogger({ name: 'test', service: 'order', logLevel: 'silent' });

/** The schemas with their migrations, as the services declare them. */
const migrationsOf = {
  account: 'services/account/adapters/migrations',
  inventory: 'services/inventory/adapters/migrations',
  orders: 'services/order/adapters/migrations',
  coordinator: 'services/coordinator/adapters/migrations',
} as const;

export type Schema = keyof typeof migrationsOf;
const allSchemas = Object.keys(migrationsOf) as Schema[];

/** Template of all databases, and the role that owns them. */
const template = 'shop';

/** Address of a server, and the folder with the passwords of its roles. */
interface Server {
  readonly port: number;
  readonly statePath: string;
}

const sharedServer = 'TRISTATE_TEST_POSTGRES';

/** Databases on a real PostgreSQL server, each for a single suite. */
export class PostgresForTest {
  private readonly databases = new Map<Database, DatabaseConfig>();
  protected readonly state: StateFolder;

  constructor(protected readonly server: Server) {
    this.state = openStateFolder(server.statePath);
  }

  /** Creates an empty database, owned by a role of the same name. */
  async create(name: string): Promise<DatabaseConfig> {
    const database = uniqueName(name);
    await createDatabases(this.state, this.server.port, [database]);
    return this.config(database, database);
  }

  /** Returns the URL of a new database whose owner may create further databases. */
  async createOwner(name: string): Promise<string> {
    const { connectionString } = await this.create(name);
    await this.asSuperuser((client) =>
      client.query(`ALTER ROLE "${new URL(connectionString).username}" CREATEDB`),
    );
    return connectionString;
  }

  /** Creates a database with the tables of these services only, and connects to it. */
  async open(name: string, schemas: readonly Schema[], metrics = newMetricsForTest()): Promise<Database> {
    const copy = uniqueName(name);
    await asSuperuser(this.state, this.server.port, (client) =>
      client.query(`CREATE DATABASE "${copy}" TEMPLATE "${template}" OWNER "${template}"`),
    );
    const config = this.config(copy, template);
    const others = allSchemas.filter((schema) => !schemas.includes(schema));
    if (others.length > 0) await runOnce(config, `DROP SCHEMA ${others.join(', ')} CASCADE`);
    return this.connect(config, metrics);
  }

  /** `remove` closes the connections. */
  connect(config: DatabaseConfig, metrics = newMetricsForTest()): Database {
    const database = new Database(config, 'test', metrics, silent);
    this.databases.set(database, config);
    return database;
  }

  /** A second connection pool for the same database, as a second instance of a service has. */
  connectAgain(database: Database): Database {
    const config = this.databases.get(database);
    if (config === undefined) throw new Error('this database was not opened by this PostgresForTest');
    return this.connect(config);
  }

  /** Runs `work` in a superuser's session. */
  asSuperuser<T>(work: (client: pg.Client) => Promise<T>, database?: string): Promise<T> {
    return asSuperuser(this.state, this.server.port, work, database);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.databases.keys()].map((database) => database.close()));
  }

  protected config(database: string, role: string, poolSize = 8): DatabaseConfig {
    const access = { database, role, poolSize, port: this.server.port };
    const environment = databaseEnvironment(this.state, access);
    const url = new URL(environment['TRISTATE_DATABASE_URL'] ?? '');
    url.password = readFileSync(environment['TRISTATE_DATABASE_PASSWORD_FILE'] ?? '', 'utf8').trim();
    return { connectionString: url.href, poolSize, members: [], maxReplicaLagMs: 10_000 };
  }
}

/** Server for a single suite, which may kill it. */
export class OwnPostgresForTest extends PostgresForTest {
  constructor(
    server: Server,
    private readonly process: ServerForTest,
  ) {
    super(server);
  }

  start(): Promise<void> {
    return this.process.start();
  }

  kill(): Promise<void> {
    return this.process.kill();
  }

  async makeTemplate(): Promise<void> {
    await createDatabases(this.state, this.server.port, [template]);
    const config = this.config(template, template);
    const { coordinator, ...participants } = migrationsOf;
    await migrate(config, 'coordinator', coordinator, silent);
    for (const [schema, folder] of Object.entries(participants))
      await migrateParticipant(config, schema, folder);
  }

  /** Has all suites of this run use the server. */
  share(): void {
    process.env[sharedServer] = JSON.stringify(this.server);
  }

  override async remove(): Promise<void> {
    await super.remove();
    await this.process.kill();
    rmSync(this.state.path, { recursive: true, force: true });
  }
}

/** The server of this run, which jest.config.js has started. */
export function newPostgresForTest(): PostgresForTest {
  const text = process.env[sharedServer];
  if (text === undefined) throw new Error('there is no shared PostgreSQL: name the suite in jest.config.js');
  return new PostgresForTest(JSON.parse(text) as Server);
}

export function newOwnPostgresForTest(maxPreparedTransactions = 64): Promise<OwnPostgresForTest> {
  return timedStart('PostgreSQL', () => startPostgres(maxPreparedTransactions));
}

async function startPostgres(maxPreparedTransactions: number): Promise<OwnPostgresForTest> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-integration-'));
  // PostgreSQL may run as another user than the tests.
  chmodSync(folder, 0o755);
  const state = openStateFolder(folder);
  const folders = prepareDataFolders(state, findSystemUser());
  const member = 'postgres-1';
  await createCluster(state, folders, member);
  const [port = 0] = await findFreePorts(1);
  const settings = { maxConnections: 200, maxPreparedTransactions, sharedBuffersMb: 32, alone: true };
  const plan = planServer(folders, { ...settings, name: 'postgres', member, port });
  // Tests kill only servers, not the machine, so data survives without a flush to disk.
  const server = new ServerForTest({ ...plan, args: [...plan.args, '-c', 'fsync=off'] });
  const postgres = new OwnPostgresForTest({ port, statePath: folder }, server);
  await postgres.start();
  await postgres.makeTemplate();
  return postgres;
}

export async function migrateParticipant(
  server: { connectionString: string },
  schema: string,
  folder: string,
): Promise<void> {
  for (const { directory, table } of participantMigrations(schema, folder))
    await migrate(server, schema, directory, silent, table);
}

async function runOnce({ connectionString }: DatabaseConfig, statement: string): Promise<void> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  try {
    await client.query(statement);
  } finally {
    await client.end();
  }
}

function uniqueName(name: string): string {
  return `${name}_${randomUUID().slice(0, 8)}`;
}

export function newMetricsForTest(): Metrics {
  return new Metrics({ service: 'test', process: 'test' });
}
