import { readFileSync } from 'node:fs';
import { z } from 'zod';
import {
  contextNames,
  type Address,
  type ContextConfigs,
  type ContextName,
  type DatabaseConfig,
  type DatabaseMember,
} from '#database/config.js';
import { parameters, sslModes } from '#database/postgres/connection-options.js';
import { externalAddress, json, members as memberList, replicaLagLimit } from './environment-values.js';
import { declareVariables, type Environment } from './read-variables.js';

/** `account=account;orders=order_1,order_2`: names of databases by context */
const contextsSchema = z.string().transform((text, context) => {
  const names: Partial<Record<ContextName, readonly string[]>> = {};
  for (const part of text.split(';')) {
    const match = /^([a-z]+)=([a-z][a-z0-9_]*(?:,[a-z][a-z0-9_]*)*)$/.exec(part);
    const name = contextNames.find((known) => known === match?.[1]);
    if (match === null || name === undefined) {
      context.addIssue({ code: 'custom', message: `"${part}" is not CONTEXT=DATABASE,DATABASE` });
      return z.NEVER;
    }
    names[name] = (match[2] ?? '').split(',');
  }
  return names;
});

const databaseUrl = z.url({ protocol: /^postgres(ql)?$/ });

/** Session tokens contain the name, so it is short. */
const clusterName = z
  .string()
  .regex(
    /^[a-z][a-z0-9_-]{0,62}$/,
    'must be at most 63 lower-case letters, digits, - and _, with a letter first',
  );

/** The servers of each database that is not in the cluster of the other variables, by the database's name. */
const serversSchema = json.pipe(
  z.record(
    z.string(),
    z.strictObject({
      cluster: clusterName,
      url: databaseUrl.optional(),
      passwordFile: z.string().min(1).optional(),
      members: memberList.default([]),
      readAddress: externalAddress.optional(),
    }),
  ),
);

const readVariables = declareVariables({
  TRISTATE_DATABASE_URL: databaseUrl.optional(),
  TRISTATE_DATABASE_PASSWORD_FILE: z.string().optional(),
  TRISTATE_DATABASE_CONTEXTS: contextsSchema.optional(),
  TRISTATE_DATABASE_CLUSTER: clusterName.optional(),
  TRISTATE_DATABASE_SERVERS: serversSchema.optional(),
  TRISTATE_DATABASE_POOL_SIZE: z.coerce.number().int().min(2).max(100).default(8),
  TRISTATE_DATABASE_MEMBERS: memberList.default([]),
  TRISTATE_DATABASE_READ_ADDRESS: externalAddress.optional(),
  TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: replicaLagLimit,
});

export interface DatabaseServer {
  /** `postgres://USER:PASSWORD@HOST:PORT/DATABASE` of a server of your own. Default: the service's database in the shop. */
  readonly url?: string | undefined;
  /** The most connections of this process, from 2. Default: 8. */
  readonly poolSize?: number;
}

/** Environment variables for databases. */
interface DatabaseSettings {
  /**
   * With contexts, the URL contains `{database}` in place of the name. Every database has a role of the same
   * name.
   */
  readonly url: string | undefined;
  readonly passwordFile: string | undefined;
  readonly contexts: z.output<typeof contextsSchema> | undefined;
  readonly servers: z.output<typeof serversSchema> | undefined;
  readonly cluster: string | undefined;
  readonly poolSize: number;
  readonly members: readonly DatabaseMember[];
  readonly readAddress: Address | undefined;
  readonly maxReplicaLagMs: number;
}

export interface Databases {
  /** The only database of the process, or the first one. */
  readonly database: DatabaseConfig | undefined;
  /** Undefined if all contexts of the process share one database. */
  readonly contexts: ContextConfigs | undefined;
}

/** @throws Error if a password has no file, the file cannot be read, or the clusters contradict each other */
export function readDatabaseConfig(server: DatabaseServer, environment?: Environment): Databases {
  const env = readVariables(environment);
  const { url, poolSize = env.TRISTATE_DATABASE_POOL_SIZE } = server;
  const maxReplicaLagMs = env.TRISTATE_DATABASE_MAX_REPLICA_LAG_MS;
  if (!Number.isInteger(poolSize) || poolSize < 2)
    throw new Error('poolSize must be an integer of at least 2');
  if (url === undefined)
    return readDatabases({
      url: env.TRISTATE_DATABASE_URL,
      passwordFile: env.TRISTATE_DATABASE_PASSWORD_FILE,
      contexts: env.TRISTATE_DATABASE_CONTEXTS,
      servers: env.TRISTATE_DATABASE_SERVERS,
      cluster: env.TRISTATE_DATABASE_CLUSTER,
      poolSize,
      members: env.TRISTATE_DATABASE_MEMBERS,
      readAddress: env.TRISTATE_DATABASE_READ_ADDRESS,
      maxReplicaLagMs,
    });
  if (!databaseUrl.safeParse(url).success)
    throw new Error('url must be postgres://USER:PASSWORD@HOST:PORT/DATABASE');
  requireReadable(new URL(url).searchParams);
  return { database: { connectionString: url, poolSize, members: [], maxReplicaLagMs }, contexts: undefined };
}

function readDatabases(settings: DatabaseSettings): Databases {
  const { url, contexts } = settings;
  if (url === undefined)
    throw new Error(
      'DatabaseModule has no database: pass `url`, or in a shop set `database` in the values, which sets TRISTATE_DATABASE_URL',
    );
  requireKnownDatabases(settings);
  if (contexts === undefined) return { database: readDatabase(url, settings), contexts };
  const configs: Partial<Record<ContextName, readonly DatabaseConfig[]>> = {};
  for (const context of contextNames) {
    const names = contexts[context];
    if (names !== undefined) configs[context] = names.map((name) => readContextDatabase(url, settings, name));
  }
  const all = Object.values(configs).flat();
  requireConsistentClusters(all);
  return { database: all[0], contexts: configs };
}

function readContextDatabase(url: string, settings: DatabaseSettings, name: string): DatabaseConfig {
  const own = settings.servers?.[name];
  if (own === undefined) return readDatabase(url, settings, name);
  const { cluster, readAddress, passwordFile = settings.passwordFile } = own;
  return readDatabase(
    own.url ?? url,
    { ...settings, cluster, members: own.members, readAddress, passwordFile },
    name,
  );
}

function requireKnownDatabases({ servers = {}, contexts = {} }: DatabaseSettings): void {
  const known = Object.values(contexts).flat();
  const unknown = Object.keys(servers).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(
      `TRISTATE_DATABASE_SERVERS has the database ${unknown}, which TRISTATE_DATABASE_CONTEXTS does not name`,
    );
}

/** Positions in the logs of different servers must never be compared, so each name stands for one set of servers. */
function requireConsistentClusters(databases: readonly DatabaseConfig[]): void {
  const serversOf = (database: DatabaseConfig): string =>
    database.members
      .map(({ host, port }) => `${host}:${port}`)
      .toSorted()
      .join() || new URL(database.connectionString).host;
  for (const database of databases.filter(({ cluster }) => cluster !== undefined)) {
    if (databases.some(({ cluster }) => cluster === undefined))
      throw new Error(
        'TRISTATE_DATABASE_CLUSTER is missing: the cluster of the databases that TRISTATE_DATABASE_SERVERS leaves out',
      );
    if (
      databases.some(
        (other) => other.cluster === database.cluster && serversOf(other) !== serversOf(database),
      )
    )
      throw new Error(`TRISTATE_DATABASE_SERVERS gives different servers to the cluster ${database.cluster}`);
  }
}

function readDatabase(
  url: string,
  { passwordFile, poolSize, cluster, members, readAddress, maxReplicaLagMs }: DatabaseSettings,
  name?: string,
): DatabaseConfig {
  if (passwordFile === undefined) {
    throw new Error(
      'TRISTATE_DATABASE_PASSWORD_FILE is missing: the file that holds the password of the database',
    );
  }
  const named = (text: string): string => (name === undefined ? text : text.replaceAll('{database}', name));
  const address = new URL(named(url));
  address.searchParams.set(parameters.passwordFile, named(passwordFile));
  requireReadable(address.searchParams);
  return { connectionString: address.href, poolSize, cluster, members, readAddress, maxReplicaLagMs };
}

/** The files are read for each connection. A missing one must stop the start. */
function requireReadable(search: URLSearchParams): void {
  const mode = search.get(parameters.sslMode);
  if (mode !== null && !sslModes.some((known) => known === mode))
    throw new Error(`TRISTATE_DATABASE_URL: sslmode is ${mode}, and must be one of ${sslModes.join(', ')}`);
  for (const parameter of [parameters.passwordFile, parameters.sslRootCertificate]) {
    const file = search.get(parameter);
    if (file !== null) readFileSync(file);
  }
}
