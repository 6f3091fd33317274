import { readdirSync } from 'node:fs';
import pg from 'pg';

import { Failure } from '#client/failure.js';
import {
  clusterOfDatabase,
  clusterOfMember,
  serverName,
  sharedCluster,
} from '#contract/database/cluster-names.js';
import { withConnections, type Connect, type Connections } from '#database/evolve/connections.js';
import { findCustomerData } from '#database/evolve/customer-data.js';
import { readNewShop, type NewShop } from '#database/evolve/new-shop.js';
import { findOwnObjects } from '#database/evolve/schema-objects.js';
import { findFreePorts } from '../ports.js';
import {
  connectAsSuperuser,
  existingRoles,
  forgetPassword,
  passwordOf,
  superuser,
} from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { readUsers } from '../users.js';
import { readEvolveRecord, updateEvolveRecord } from './evolve-record.js';
import { untilAborted } from './waits.js';

/** The name under which `connect` opens the database `postgres` on the primary of a cluster. */
export const serverOf = (cluster: string): string => `@${cluster}`;

/** The migrations do not change while this process runs. */
let newShop: NewShop | undefined;

/** The databases of all stages in a state folder, as their superuser. */
export class ShopDatabases {
  /** Interrupts the current work of `during`. */
  signal: AbortSignal = new AbortController().signal;
  private readonly clients = new Set<pg.Client>();

  constructor(private readonly shop: ShopParts) {}

  readonly connect: Connect = async (name) => {
    this.signal.throwIfAborted();
    const [cluster, database] = name.startsWith('@')
      ? [name.slice(1), 'postgres']
      : [this.clusterOf(name), name];
    const client = await connectAsSuperuser(this.shop.site.state, this.portOf(cluster), database);
    this.clients.add(client.once('end', () => this.clients.delete(client)));
    if (this.signal.aborted) this.disconnect();
    // Autovacuum gives up its lock after this time, which would otherwise add a second to a pause.
    await client.query(`SET deadlock_timeout = '20ms'`);
    return client;
  };

  /** Runs work that `signal` can interrupt. All connections then end, and the work fails with the signal's reason. */
  async during(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    const disconnect = (): void => this.disconnect();
    this.signal = signal;
    signal.addEventListener('abort', disconnect);
    try {
      await work();
    } catch (error) {
      signal.throwIfAborted();
      throw error;
    } finally {
      signal.removeEventListener('abort', disconnect);
    }
  }

  use<T>(work: (connections: Connections) => Promise<T>): Promise<T> {
    return withConnections(this.connect, work);
  }

  query<Row extends pg.QueryResultRow>(database: string, text: string, values?: unknown[]): Promise<Row[]> {
    return this.use((connections) => connections.query<Row>(database, text, values));
  }

  /** The clusters that have a data folder. */
  get clusters(): string[] {
    const folders = readdirSync(this.shop.site.folders.dataFolder).filter((name) =>
      /postgres-\d+$/.test(name),
    );
    return [...new Set(folders.map(clusterOfMember))];
  }

  /** The cluster in which a database lies, if it exists. The data folders decide this, whichever stage runs. */
  clusterOf(database: string): string {
    return this.clusters.find((name) => name === clusterOfDatabase(database)) ?? sharedCluster;
  }

  /** Without duplicates, and without clusters that do not exist. */
  clustersOf(databases: readonly string[]): string[] {
    const named = databases.map((database) => this.clusterOf(database));
    return this.clusters.filter((cluster) => named.includes(cluster));
  }

  isRunning(cluster: string): boolean {
    return this.shop.site.supervisor.has(this.primaryOf(cluster));
  }

  /** Name of the process. */
  primaryOf(cluster: string): string {
    return this.shop.clusters.replicated.get(cluster)?.primary ?? serverName(cluster);
  }

  conninfoOf(database: string): string {
    const password = passwordOf(this.shop.site.state, superuser);
    const port = this.portOf(this.clusterOf(database));
    return `host=127.0.0.1 port=${port} dbname=${database} user=${superuser} password=${password}`;
  }

  /** The databases of all stages that have run, as the files of their passwords name them. */
  get known(): string[] {
    return existingRoles(this.shop.site.state);
  }

  /** Starts the primaries of those of the databases' clusters that do not run, for the time of the work. */
  async visit<T>(databases: readonly string[], work: () => Promise<T>): Promise<T> {
    const { shop } = this;
    const stopped = this.clustersOf(databases).filter((cluster) => !this.isRunning(cluster));
    if (stopped.length === 0) return work();
    const taken = shop.site.supervisor.planned().map(({ port }) => port);
    const ports = await findFreePorts(stopped.length, taken);
    const planned = stopped.map((name, index) => ({
      name,
      databases: [],
      members: [],
      port: ports[index] ?? 0,
    }));
    try {
      await untilAborted(shop.clusters.start(shop.databaseContext(shop.current), planned), this.signal);
      return await work();
    } finally {
      await Promise.all(stopped.map((cluster) => shop.clusters.stop(cluster)));
    }
  }

  /** Those of the names that exist. Their clusters must run. */
  async existing(names: readonly string[]): Promise<string[]> {
    // A database whose DROP was interrupted has the limit -2, and accepts no connections.
    const text = 'SELECT datname FROM pg_database WHERE datname = ANY ($1) AND datconnlimit <> -2';
    const found: string[] = [];
    for (const cluster of this.clustersOf(names)) {
      const asked = names.filter((name) => this.clusterOf(name) === cluster);
      const rows = await this.query<{ datname: string }>(serverOf(cluster), text, [asked]);
      found.push(...rows.map(({ datname }) => datname));
    }
    return found.sort();
  }

  async readNewShop(): Promise<NewShop> {
    const server = serverOf(this.shop.current.plan.clusters[0]?.name ?? sharedCluster);
    newShop ??= await this.use((connections) => readNewShop(connections, server));
    return newShop;
  }

  /** For example `orders in shop_order_1`. Empty if no customer has ever used these databases. */
  async findCustomerData(databases: readonly string[]): Promise<string[]> {
    if (databases.length === 0) return [];
    const seededOwners = readUsers(this.shop.site.state).map(({ owner }) => owner);
    const unused = { ...(await this.readNewShop()), seededOwners };
    return this.use((connections) => findCustomerData(connections, databases, unused));
  }

  /** For example `view public.sales in shop`. */
  async findOwnObjects(databases: readonly string[]): Promise<string[]> {
    if (databases.length === 0) return [];
    const { objects } = await this.readNewShop();
    return this.use((connections) => findOwnObjects(connections, databases, objects));
  }

  /**
   * The caller has asked the databases themselves whether they may go.
   * @param keepsCluster whether a cluster stays after its only database has gone
   */
  async drop(names: readonly string[], keepsCluster: (cluster: string) => boolean): Promise<void> {
    const { state } = this.shop.site;
    for (const name of names) {
      const [cluster] = this.clustersOf([name]);
      if (cluster !== undefined && cluster !== sharedCluster && !keepsCluster(cluster))
        await this.shop.clusters.delete(cluster);
      else if (cluster !== undefined)
        await this.query(
          serverOf(cluster),
          `DROP DATABASE IF EXISTS ${pg.escapeIdentifier(name)} WITH (FORCE)`,
        );
      forgetPassword(state, name);
      const { readOnly, data = [] } = readEvolveRecord(state);
      if (readOnly.includes(name) || data.some(({ databases }) => databases.includes(name)))
        updateEvolveRecord(state, {
          readOnly: readOnly.filter((other) => other !== name),
          data: data.filter(({ databases }) => !databases.includes(name)),
        });
    }
  }

  private portOf(cluster: string): number {
    const primary = this.primaryOf(cluster);
    const { current, site } = this.shop;
    // A single server changes its name when it gets replicas, and keeps its port.
    const port =
      site.supervisor.planned().find(({ name }) => name === primary)?.port ??
      current.plan.clusters.find(({ name }) => name === cluster)?.port;
    if (port === undefined) throw new Failure(`The server ${primary} does not run.`);
    return port;
  }

  /** The server rolls back the transactions. A paused server could not confirm an orderly end. */
  private disconnect(): void {
    for (const client of this.clients) client.connection.stream.destroy();
  }
}
