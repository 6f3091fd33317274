/**
 * Simulates a user's own PostgreSQL server. Its default settings are "hostile": they differ from the defaults of a new
 * installation wherever the difference could change the result of a query.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { prepareDataFolders } from '#launcher/state/data-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { createCluster } from '#launcher/postgres/create-cluster.js';
import { asSuperuser, passwordOf, passwordPath } from '#launcher/postgres/roles.js';
import { planServer } from '#launcher/postgres/server.js';
import { openStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import { ServerForTest } from './server-for-test.js';

/** The hostile default settings. They need no superuser: any role may set them for itself and for its database. */
export const hostileDefaults = {
  server: {
    TimeZone: 'Pacific/Chatham',
    IntervalStyle: 'sql_standard',
    extra_float_digits: '-10',
    bytea_output: 'escape',
    synchronous_commit: 'off',
    client_min_messages: 'error',
    idle_session_timeout: '200ms',
    idle_in_transaction_session_timeout: '1ms',
    gin_fuzzy_search_limit: '1',
  },
  database: {
    DateStyle: 'German',
    client_encoding: 'LATIN1',
    default_transaction_isolation: 'serializable',
    default_transaction_read_only: 'on',
    default_transaction_deferrable: 'on',
    standard_conforming_strings: 'off',
    backslash_quote: 'off',
    quote_all_identifiers: 'on',
  },
  role: {
    search_path: 'nowhere',
    array_nulls: 'off',
    transform_null_equals: 'on',
    row_security: 'off',
    exit_on_error: 'on',
    statement_timeout: '1ms',
    lock_timeout: '1ms',
  },
};

/** Returns the CREATE DATABASE options for an ICU locale, which works without a locale of the operating system. */
export const icuLocale = (locale: string): string =>
  `TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE '${locale}'`;

export const assignments = (settings: Record<string, string>): string[] =>
  Object.entries(settings).map(([name, value]) => `SET ${name} = '${value}'`);

export interface HostileOptions {
  /** Options of CREATE DATABASE. Default: a Turkish locale. */
  readonly createOptions?: string;
  /** An additional address to listen on. The server always listens on 127.0.0.1, which is also the default. */
  readonly host?: string;
  /** Reuses the passwords of another server, because a shop has only one path pattern for all its password files. */
  readonly passwordsOf?: HostilePostgres;
}

export class HostilePostgres {
  private constructor(
    readonly host: string,
    readonly port: number,
    private readonly state: StateFolder,
    private readonly passwords: StateFolder,
    private readonly server: ServerForTest,
  ) {}

  /** Starts a server with a database and a role for each name. */
  static async start(databases: readonly string[], options: HostileOptions = {}): Promise<HostilePostgres> {
    const { host = '127.0.0.1', createOptions, passwordsOf } = options;
    const folder = mkdtempSync(path.join(tmpdir(), 'tristate-hostile-'));
    // PostgreSQL may run as another user than the tests.
    chmodSync(folder, 0o755);
    const state = openStateFolder(folder);
    const folders = prepareDataFolders(state, findSystemUser());
    await createCluster(state, folders, 'postgres-1');
    const [port = 0] = await findFreePorts(1);
    const limits = { maxConnections: 300, maxPreparedTransactions: 200, sharedBuffersMb: 32, alone: true };
    const plan = planServer(folders, { ...limits, name: 'postgres', member: 'postgres-1', port });
    const addresses = [...new Set(['127.0.0.1', host])].join();
    // Tests kill only servers, not the machine, so data survives without a flush to disk.
    const args = [...plan.args, '-c', 'fsync=off', '-c', `listen_addresses=${addresses}`];
    const server = new ServerForTest({ ...plan, args });
    const postgres = new HostilePostgres(host, port, state, passwordsOf?.passwords ?? state, server);
    try {
      await server.start();
      for (const set of assignments(hostileDefaults.server))
        await postgres.sql('postgres', `ALTER SYSTEM ${set}`);
      await postgres.sql('postgres', 'SELECT pg_reload_conf()');
      for (const name of databases) await postgres.createDatabase(name, createOptions);
      return postgres;
    } catch (error) {
      await postgres.remove();
      throw error;
    }
  }

  /** The options of `tristate up` for a shop whose databases are all on this server. */
  get upOptions(): string[] {
    const values = [
      'postgres.enabled=false',
      'postgres.replicas=0',
      'services.database-failover.replicas=0',
      `postgres.external.host=${this.host}`,
      `postgres.external.port=${this.port}`,
    ];
    return ['--external', ...values.flatMap((value) => ['--set', value])];
  }

  /** The environment variables that `tristate up` needs together with `upOptions`. */
  get environment(): Record<string, string> {
    return { TRISTATE_DATABASE_PASSWORD_FILE: passwordPath(this.passwords, '{database}') };
  }

  /** The connection string of the database's owner. */
  urlOf(name: string): string {
    return `postgres://${name}:${passwordOf(this.passwords, name)}@127.0.0.1:${this.port}/${name}`;
  }

  async createDatabase(name: string, createOptions = icuLocale('tr-TR')): Promise<void> {
    await this.sql('postgres', `CREATE ROLE ${name} LOGIN PASSWORD '${passwordOf(this.passwords, name)}'`);
    await this.sql('postgres', `CREATE DATABASE ${name} OWNER ${name} ${createOptions}`);
    const statements = [
      ...assignments(hostileDefaults.database).map((set) => `ALTER DATABASE ${name} ${set}`),
      ...assignments(hostileDefaults.role).map((set) => `ALTER ROLE ${name} ${set}`),
    ];
    await this.sql('postgres', statements.join(';'));
  }

  /** Runs the text as a superuser, in a session without the hostile defaults. Returns the rows of a single statement. */
  async sql<Row = Record<string, unknown>>(database: string, text: string): Promise<Row[]> {
    const { rows } = await asSuperuser(this.state, this.port, (client) => client.query(text), database);
    return rows as Row[];
  }

  /** Kills the server abruptly, like `kill -9`. */
  kill(): Promise<void> {
    return this.server.kill();
  }

  startAgain(): Promise<void> {
    return this.server.start();
  }

  async remove(): Promise<void> {
    await this.server.kill();
    rmSync(this.state.path, { recursive: true, force: true, maxRetries: 3 });
  }
}
