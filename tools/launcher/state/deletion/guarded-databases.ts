import type pg from 'pg';

import type { Connections } from '#database/evolve/connections.js';
import type { UsedTable } from '#database/evolve/customer-data.js';
import type { NewShop } from '#database/evolve/new-shop.js';

/**
 * Returns a name such as `@account/postgres`, which addresses a database on the primary of the given cluster. It is
 * needed for databases that exist in every cluster, whose plain name is ambiguous.
 */
export const serverOf = (cluster: string, database = 'postgres'): string => `@${cluster}/${database}`;

/** The paths of a cluster's data. */
export interface ClusterFiles {
  readonly record: string;
  readonly primaryFolder: string;
  /** The folders of all its servers, including unfinished ones. */
  readonly folders: readonly string[];
}

/**
 * The deletion guard's access to a shop's databases. The class `ShopDatabases` implements this interface, and documents
 * its members. The guard cannot import that class without an import cycle, because the class starts servers, and the
 * code that starts servers calls the guard.
 */
export interface GuardedDatabases {
  readonly known: readonly string[];
  readonly stored: readonly string[];
  clusterOf(database: string): string;
  clustersOf(databases: readonly string[]): string[];
  filesOf(cluster: string): ClusterFiles;
  servicesOf(database: string): string[];
  isPlanned(cluster: string): boolean;
  visit<T>(databases: readonly string[], work: () => Promise<T>): Promise<T>;
  stop(cluster: string): Promise<void>;
  use<T>(work: (connections: Connections) => Promise<T>): Promise<T>;
  query<Row extends pg.QueryResultRow>(database: string, text: string, values?: unknown[]): Promise<Row[]>;
  existing(names: readonly string[]): Promise<string[]>;
  readNewShop(): Promise<NewShop>;
  findUsedTables(databases: readonly string[]): Promise<UsedTable[]>;
  findOwnObjects(databases: readonly string[]): Promise<string[]>;
  forget(database: string): void;
}
