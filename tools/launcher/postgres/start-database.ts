import type { Progress } from '#bootstrap/shared/progress.mjs';
import { memberName, serverName, sharedCluster } from '#contract/database/cluster-names.js';
import { readClusterRecord, recordPathOf, writeClusterRecord } from '#database/postgres/cluster-record.js';
import { relyOnPrimary } from '#protocols/failover/protection.js';

import { Failure } from '#client/failure.js';
import type { DataFolders } from '../state/data-folder.js';
import { poolConnections, type PlannedCluster, type ShopPlan } from '../plan/plan.js';
import { postgresAnswers } from '../system/readiness.js';
import { retrySetUp } from '../supervisor/retry-set-up.js';
import type { StateFolder } from '../state/state-folder.js';
import type { ProcessSupervisor } from '../supervisor/process-supervisor.js';
import type { Values } from '../plan/topology.js';
import { createCluster } from './create-cluster.js';
import { readOrMakeRecord } from './first-record.js';
import { findServerWithData } from './lost-primary.js';
import { createClusterRoles, createDatabases, writeReplicatorPassword } from './roles.js';
import { planServer, type ServerSettings } from './server.js';
import { adoptFormerFolder, inspectFolder, serverFolder } from './server-folder.js';
import { Servers, type PrimaryWork, type ServersOptions } from './servers.js';

export interface DatabaseContext {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly values: Values;
  readonly plan: ShopPlan;
  readonly supervisor: ProcessSupervisor;
  readonly areSeparated?: ServersOptions['areSeparated'];
  readonly progress: Progress;
  /** The databases of a cluster at the stage that runs, which `evolve` may change. Undefined if that stage lacks it. */
  readonly currentDatabases: (cluster: string) => readonly string[] | undefined;
}

/** A cluster whose primary runs. */
export interface StartedCluster {
  readonly name: string;
  readonly servers: Servers;
  /** Resolves when the replicas respond, or after a timeout. Throws only if commits need one, and none responds. */
  readonly startReplicas: () => Promise<void>;
}

/** Before the database failover runs, no replica can take the place of a primary that does not start. */
const primaryStartAttempts = 5;
const host = '127.0.0.1';

/**
 * Starts the single server or the primary of each cluster, and creates its databases.
 * @param onStarted hears of each cluster with replicas, also if another one fails
 * @returns the clusters with replicas, which have not started yet
 */
export async function startPrimaries(
  context: DatabaseContext,
  clusters: readonly PlannedCluster[],
  onStarted: (cluster: StartedCluster) => void,
): Promise<StartedCluster[]> {
  const { state, folders, progress } = context;
  adoptFormerFolder(folders, memberName(sharedCluster, 1));
  const missing = clusters
    .map((cluster) => chooseFirstServer(context, cluster))
    .filter((member) => !inspectFolder(serverFolder(folders, member)).exists);
  if (missing.length > 0) {
    const title =
      missing.length === 1 ? 'PostgreSQL data folder' : `PostgreSQL, ${missing.length} data folders`;
    await progress.step(title, () => allEnded(missing.map((name) => createCluster(state, folders, name))));
  }
  const title = clusters.length === 1 ? 'PostgreSQL' : `PostgreSQL, ${clusters.length} clusters`;
  const start = async (cluster: PlannedCluster): Promise<StartedCluster | undefined> => {
    if (cluster.members.length === 0) return startAlone(context, cluster);
    const started = await startCluster(context, cluster);
    onStarted(started);
    return started;
  };
  const started = await progress.step(title, () => allEnded(clusters.map(start)));
  return started.filter((cluster) => cluster !== undefined);
}

/** Like `Promise.all`, but after a failure no work goes on behind the caller's clean-up. */
async function allEnded<Result>(works: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}

/**
 * Returns the member that starts first: the single server, the primary, or a replica if the primary has lost its data. A
 * new cluster with replicas gets its record.
 */
function chooseFirstServer({ state, folders, values }: DatabaseContext, cluster: PlannedCluster): string {
  const recordPath = recordPathOf(state.clusterRecordPath, cluster.name);
  const names = cluster.members.map(({ name }) => name);
  const { failover: mode, synchronous } = values.postgres;
  if (names.length > 0)
    return findServerWithData(
      state,
      folders,
      names,
      readOrMakeRecord(recordPath, folders, names, { mode, synchronous }),
    );
  // After a run with replicas, the last primary has the current data.
  const record = readClusterRecord(recordPath);
  if (record === undefined) return memberName(cluster.name, 1);
  const member = findServerWithData(state, folders, [record.primary], record);
  if (inspectFolder(serverFolder(folders, member)).isStandby)
    throw new Failure(`${member} stopped during its promotion. Start a stage with replicas first.`);
  return member;
}

async function startAlone(context: DatabaseContext, cluster: PlannedCluster): Promise<undefined> {
  const { state, folders, supervisor } = context;
  const { name, port, databases } = cluster;
  const member = chooseFirstServer(context, cluster);
  // Replicas of an earlier run miss the writes of this run, so none can be promoted until one has caught up.
  const recordPath = recordPathOf(state.clusterRecordPath, name);
  const record = readClusterRecord(recordPath);
  if (record !== undefined)
    writeClusterRecord(recordPath, { ...record, synchronousReplicas: relyOnPrimary(record) });
  const server = { ...settingsOf(context, cluster), alone: true, name: serverName(name), member, port };
  await supervisor.start([planServer(folders, server)]);
  await retrySetUp(() => createDatabases(state, port, databases));
  return undefined;
}

/** Makes a running single server the primary of a cluster with replicas, without a restart. */
export function growCluster(context: DatabaseContext, cluster: PlannedCluster): Promise<StartedCluster> {
  return context.progress.step('PostgreSQL', () => startCluster(context, cluster, true));
}

async function startCluster(
  context: DatabaseContext,
  cluster: PlannedCluster,
  isRunning = false,
): Promise<StartedCluster> {
  const { state, folders, values, supervisor, progress } = context;
  const { failover: mode, synchronous } = values.postgres;
  const names = cluster.members.map(({ name }) => name);
  writeReplicatorPassword(state, folders);
  const recordPath = recordPathOf(state.clusterRecordPath, cluster.name);
  const record = readOrMakeRecord(recordPath, folders, names, { mode, synchronous });
  const firstName = findServerWithData(state, folders, names, record);
  const first = cluster.members.find(({ name }) => name === firstName);
  if (first === undefined) throw new Error(`${record.primary} is not among ${names.join(', ')}`);
  const servers = newServers(context, cluster);
  const makeRoles: PrimaryWork = async ({ port }) => {
    const databases = context.currentDatabases(cluster.name) ?? cluster.databases;
    await createDatabases(state, port, databases);
    await createClusterRoles(state, port, { services: databases, members: names });
  };
  const planned = { ...servers.plan(first), startAttempts: primaryStartAttempts };
  if (isRunning) supervisor.rename(serverName(cluster.name), planned);
  else await supervisor.start([planned]);
  if (first.name === record.primary) await retrySetUp(() => servers.servePrimary(makeRoles));
  else progress.line(`! ${record.primary} was the primary, and has lost its data. A replica replaces it.`);
  const replicas = cluster.members.filter(({ name }) => name !== first.name);
  const isSynchronous = record.synchronous !== 'none' || synchronous !== 'none';
  const startReplicas = async (): Promise<void> => {
    try {
      await supervisor.start(replicas.map((member) => ({ ...servers.plan(member), isOptional: true })));
    } catch (error) {
      const answers = await Promise.all(replicas.map(({ port }) => postgresAnswers(port)));
      if (isSynchronous && !answers.includes(true)) throw error;
      progress.line(
        `! not all replicas have started: ${error instanceof Error ? error.message : String(error)}`,
      );
    }
  };
  void servers.watch((member) => supervisor.replace(member));
  void servers.serveEachPrimary(makeRoles);
  return { name: cluster.name, servers, startReplicas };
}

function newServers(context: DatabaseContext, cluster: PlannedCluster): Servers {
  const { state, folders, values, supervisor, progress } = context;
  const isMember = (name: string): boolean => cluster.members.some((member) => member.name === name);
  return new Servers({
    state,
    folders,
    recordPath: recordPathOf(state.clusterRecordPath, cluster.name),
    members: cluster.members.map(({ name, port }) => ({ name, host, port })),
    replicationMembers: cluster.members.map(({ name, port, proxyPorts }) => ({
      name,
      host,
      port: proxyPorts?.replication ?? port,
    })),
    settings: settingsOf(context, cluster),
    hasFailover: () => values.services['database-failover'].replicas > 0,
    liveOthers: (member) =>
      supervisor.running().filter(({ name }) => isMember(name) && name !== member).length,
    areSeparated: context.areSeparated,
    failovers: () => supervisor.names('service').filter((name) => name.startsWith('database-failover')),
    quickDeaths: (member) => supervisor.quickDeaths(member),
    onLine: (text) => progress.line(text),
  });
}

/** Sessions besides the pools of the services: the launcher, psql, tests, and pgbench with 64 clients. */
const spareConnections = 80;

/**
 * Also covers the probes of each process in a cluster. The number is the same at all stages, so that a running server
 * can serve the next one.
 */
const minConnections = 300;

export function settingsOf(
  { values, plan }: Pick<DatabaseContext, 'values' | 'plan'>,
  cluster?: PlannedCluster,
): Omit<ServerSettings, 'alone'> {
  const { maxPreparedTransactions, sharedBuffersMb } = values.postgres;
  const needed = poolConnections(plan, cluster) + spareConnections;
  const maxConnections = Math.max(needed, minConnections);
  return { maxConnections, maxPreparedTransactions, sharedBuffersMb };
}
