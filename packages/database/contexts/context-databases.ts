import { policyOf } from '../layout-policy.js';
import { acknowledgesNothing } from '../postgres/sql.js';
import { contextNames, type ContextName, type ConsistencyConfig, type DatabasesConfig } from '../config.js';
import type { RequestReads } from '../consistency/request-reads.js';
import { ConsistentReader } from '../consistency/consistent-reader.js';
import type { Writes } from '../consistency/sessions.js';
import type { Logger } from 'pino';
import type { DatabaseMetrics } from '../database-metrics.js';
import { Database } from '../postgres/database.js';
import { shardOfAccount } from './account-shards.js';

const warmConnections = 3;
const occupy = { name: 'warm-up', text: 'SELECT pg_sleep(0.005)', writersOf: acknowledgesNothing };

/** A database, and the reader for requests. */
export interface Store {
  readonly database: Database;
  readonly reader: ConsistentReader;
}

/**
 * The databases of a process, by context. Contexts that share a database share its store. Databases in the
 * same cluster share its monitor, and one position in its log covers them all.
 */
export class ContextDatabases {
  /** The only database of a service, or the first one of the monolith. */
  readonly first: Store;
  /** All databases, without duplicates. */
  readonly all: readonly Database[];
  /** The first database of each cluster. */
  readonly clusters: readonly Database[];

  /** @param stores the shards of each context, in order */
  constructor(private readonly stores: ReadonlyMap<ContextName, readonly Store[]>) {
    const [first] = [...stores.values()].flat();
    if (first === undefined) throw new Error('A process that keeps nothing has no databases');
    this.first = first;
    this.all = [...new Set([...stores.values()].flat().map(({ database }) => database))];
    this.clusters = this.all.filter((one) => one === this.all.find(({ cluster }) => cluster === one.cluster));
  }

  get account(): Store {
    return this.onlyOf('account');
  }

  get inventory(): Store {
    return this.onlyOf('inventory');
  }

  /** One or more shards. All orders of an account are in one of them. */
  get orders(): readonly Store[] {
    return this.shardsOf('orders');
  }

  /** @throws Error if this process has no data of the context */
  shardsOf(context: ContextName): readonly Store[] {
    const stores = this.stores.get(context);
    if (stores === undefined)
      throw new Error(`TRISTATE_DATABASE_CONTEXTS names no database of ${context}, whose data is kept here`);
    return stores;
  }

  /**
   * The databases that a request writes, so that it does not depend on the clusters of the others.
   *
   * @param contexts undefined if the route may write anywhere
   * @param account of the request, which selects the shard
   */
  writesOf(contexts: readonly ContextName[] | undefined, account: string | undefined): Writes<Database> {
    if (policyOf(this.first.database).sharesPositions) return { databases: this.clusters, isRemote: false };
    if (contexts === undefined) return { databases: this.clusters, isRemote: true };
    const databases = contexts.flatMap((context) => {
      const shards = this.stores.get(context) ?? [];
      const shard = account === undefined || shards.length < 2 ? 0 : shardOfAccount(account, shards.length);
      return shards[shard]?.database ?? [];
    });
    return { databases, isRemote: contexts.length > 1 };
  }

  /** Opens connections to each database on each server, so that the first requests need not wait for them. */
  async warmUp(): Promise<void> {
    for (const database of this.all)
      for (const server of [database, ...database.members.replicas()])
        await Promise.all(Array.from({ length: warmConnections }, () => server.run(occupy, [])));
  }

  /** @throws Problem if no database can be read. While one can, the process still has routes that work. */
  async ping(): Promise<void> {
    const pings = this.clusters.map((database) => database.ping());
    await Promise.any(pings).catch(() => pings[0]);
  }

  /** Closes the first database of each cluster last: the others use its cluster monitor. */
  async close(): Promise<void> {
    for (const database of this.all.toReversed()) await database.close();
  }

  private onlyOf(context: ContextName): Store {
    const [store, ...others] = this.shardsOf(context);
    if (store === undefined || others.length > 0) throw new Error(`${context} has one database, not several`);
    return store;
  }
}

interface ProcessAccess {
  readonly metrics: DatabaseMetrics;
  readonly logger: Logger;
  readonly currentReading: () => RequestReads | undefined;
}

export function openContextDatabases(
  config: DatabasesConfig,
  consistency: ConsistencyConfig,
  { metrics, logger, currentReading }: ProcessAccess,
): ContextDatabases {
  const { database: only, contexts, name } = config;
  if (only === undefined)
    throw new Error('TRISTATE_DATABASE_URL is missing: this service keeps its data in PostgreSQL');
  const firstOfCluster = new Map<string | undefined, Database>();
  const open = (one: typeof only): Store => {
    const neighbour = firstOfCluster.get(one.cluster);
    const database = new Database(one, name, metrics, logger, neighbour);
    if (neighbour === undefined) firstOfCluster.set(one.cluster, database);
    const reads = { ...consistency, replicated: database.isReplicated };
    return { database, reader: new ConsistentReader(database, reads, metrics, currentReading) };
  };
  if (contexts === undefined) {
    const stores = [open(only)];
    return new ContextDatabases(new Map(contextNames.map((context) => [context, stores])));
  }
  return new ContextDatabases(
    new Map(
      contextNames.flatMap((context) => {
        const configs = contexts[context];
        return configs === undefined ? [] : [[context, configs.map(open)] as const];
      }),
    ),
  );
}
