import type { ConsistencyLevel, ReadYourWrites } from '#contract/choices.js';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface DatabaseConfig {
  /** With the file of the password, or with the password itself: never log it. See connection-options.ts. */
  readonly connectionString: string;
  readonly poolSize: number;
  /**
   * Name of the PostgreSQL cluster. Databases with the same name are on the same servers, and share one write-ahead
   * log. Undefined if the shop has only one cluster.
   */
  readonly cluster?: string | undefined;
  /** The primary and its replicas, in any order; empty where one server stands alone. */
  readonly members: readonly DatabaseMember[];
  /** Address of the replicas of a server that the shop does not manage. */
  readonly readAddress?: Address | undefined;
  /** Replicas with a larger lag get no reads. */
  readonly maxReplicaLagMs: number;
}

/** The name of a server that is no member of a managed cluster: `postgres`, or `account-postgres`. */
export function serverName(
  { cluster }: Pick<DatabaseConfig, 'cluster'>,
  role: 'postgres' | 'replica',
): string {
  return cluster === undefined ? role : `${cluster}-${role}`;
}

/** Whether the database has replicas that may answer reads. */
export function isReplicated({ members, readAddress }: DatabaseConfig): boolean {
  return members.length > 1 || readAddress !== undefined;
}

/** A PostgreSQL server of the cluster. The servers report which of them is the primary. */
export interface DatabaseMember extends Address {
  /** For example postgres-1. */
  readonly name: string;
}

/** Contexts whose data may have a database of its own. Their tables are in a schema of the same name. */
export const contextNames = ['account', 'inventory', 'orders'] as const;
export type ContextName = (typeof contextNames)[number];

/** The databases of each context of a process. Several databases are shards, in order. */
export type ContextConfigs = Readonly<Partial<Record<ContextName, readonly DatabaseConfig[]>>>;

/** Defaults for reads without an `X-Consistency` header. */
export interface ConsistencyConfig {
  readonly level: ConsistencyLevel;
  readonly readYourWrites: ReadYourWrites;
  /** Under `window`: time after a write in which its session reads from the primary. */
  readonly windowMs: number;
  /** How long a read waits for a replica to catch up. */
  readonly waitMs: number;
}

/** The part of a process's configuration that concerns its databases. */
export interface DatabasesConfig {
  /** Name of the process, which PostgreSQL shows with its connections. */
  readonly name: string;
  /** The only one of the process, or the first of those by context. */
  readonly database: DatabaseConfig | undefined;
  /** Undefined where all data of the process is in `database`. */
  readonly contexts: ContextConfigs | undefined;
}
