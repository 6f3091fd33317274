/** A shop whose PostgreSQL servers run postgres-server.sh, in Kubernetes or under Compose. */
import { dirname, join } from 'node:path/posix';

import { Failure } from '#client/failure.js';
import { groupByCluster, serverName } from '#contract/database/cluster-names.js';
import { replicatorRole } from '#database/postgres/replication-names.js';
import type { Volume } from '../aside-sets.js';
import { copyClusters, countOrdersOf } from '../copy-clusters.js';
import type { Gates } from '../running-shop.js';
import { bash, type Shell } from '../shell.js';
import { sqlOfServer, type RunningServer } from '../sql.js';
import { readEpoch } from '../unpack.js';
import type { BackupSource } from '../write-backup.js';

export interface ContainerServer extends RunningServer {
  /** The name of the member, such as `postgres-2`. */
  readonly name: string;
  /** The folder of `folder`, which belongs to this server alone. */
  readonly volume: string;
  /** The path of postgres-server.sh in the container. */
  readonly script: string;
  /** Makes the container end, and start again with the same files. */
  readonly restart: () => Promise<unknown>;
  /** Starts the container. Absent if it runs, or if its platform restarts it. */
  readonly start?: (() => Promise<unknown>) | undefined;
}

export interface ContainerShop {
  readonly place: 'kubernetes' | 'compose';
  readonly stage: number;
  /** Sorted by name, so each cluster's first member comes first. */
  readonly servers: readonly ContainerServer[];
  readonly findGates: () => Promise<Gates>;
  /** Returns when Redis and all services, except the database failover, have lost their memory. */
  readonly restartServices: () => Promise<void>;
  /**
   * Empties the store if most of its members fail at each start. Without a store, no database failover becomes active.
   * @returns whether it has done so
   */
  readonly emptyDamagedStore: () => Promise<boolean>;
}

/** Both kinds of container keep the socket and the replicas' password file in /tmp. */
export function describeServer(
  server: Pick<ContainerServer, 'name' | 'shell' | 'folder' | 'script' | 'restart' | 'start'>,
  scratch = '/tmp',
): ContainerServer {
  const asReplica = ['--host', '127.0.0.1', '--username', replicatorRole];
  return {
    ...server,
    volume: dirname(server.folder),
    asSuperuser: ['--host', scratch, '--username', 'postgres'],
    baseBackup: ['env', `PGPASSFILE=${scratch}/replicator.pgpass`, 'pg_basebackup', ...asReplica],
  };
}

export function byName(one: { name: string }, other: { name: string }): number {
  return one.name.localeCompare(other.name, 'en', { numeric: true });
}

/** Returns the server that is no replica, and has the latest epoch of all servers that respond. */
export async function findPrimary(members: readonly ContainerServer[]): Promise<ContainerServer | undefined> {
  const answers = await Promise.allSettled(
    members.map(async (server) => {
      const sql = sqlOfServer(server);
      const isReplica = (await sql('postgres', 'SELECT pg_is_in_recovery()')) !== 'f';
      return { server, isReplica, epoch: members.length === 1 ? 0 : await readEpoch(sql) };
    }),
  );
  const seen = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  const latest = Math.max(...seen.map(({ epoch }) => epoch));
  const primaries = seen.filter(({ isReplica, epoch }) => !isReplica && epoch === latest);
  return primaries.length === 1 ? primaries[0]?.server : undefined;
}

/** Returns the version of a container's PostgreSQL, and the databases that the stage has in its cluster. */
export async function readSetUp({
  shell,
  script,
}: Pick<ContainerServer, 'script'> & { shell: Shell }): Promise<{ major: number; databases: string[] }> {
  const output = await shell.run(bash('postgres --version; cat "$1"', join(dirname(script), 'databases')));
  const [version = '', ...lines] = output.split('\n');
  return { major: Number(/\d+/.exec(version)?.[0]), databases: lines.join(' ').match(/\S+/g) ?? [] };
}

export function volumesOf({ servers }: ContainerShop): Volume[] {
  return servers.map(({ name, shell, volume }) => ({
    server: name,
    shell,
    folder: volume,
    postgresShell: () => shell,
  }));
}

export function findPrimaries({
  servers,
}: ContainerShop): Promise<{ name: string; primary: ContainerServer }[]> {
  return Promise.all(
    Array.from(groupByCluster(servers), async ([name, members]) => {
      const primary = await findPrimary(members);
      if (primary !== undefined) return { name, primary };
      throw new Failure(
        `No server of ${serverName(name)} responds as the primary. Try again when \`status\` shows a primary.`,
      );
    }),
  );
}

export async function findContainerSource(shop: ContainerShop): Promise<BackupSource> {
  const { place, stage, findGates } = shop;
  const clusters = await findPrimaries(shop);
  const setUps = await Promise.all(clusters.map(({ primary }) => readSetUp(primary)));
  return {
    facts: {
      place,
      stage,
      postgresMajor: setUps[0]?.major ?? 0,
      databases: setUps.flatMap((one) => one.databases),
    },
    countOrders: () => countOrdersOf(clusters),
    copy: async (writer, progress) => {
      const pausedMs = await copyClusters(writer, { stage, clusters, findGates }, progress);
      if ((await findPrimaries(shop)).every(({ primary }, index) => primary === clusters[index]?.primary))
        return pausedMs;
      throw new Failure('The shop has failed over meanwhile. Try again.');
    },
  };
}
