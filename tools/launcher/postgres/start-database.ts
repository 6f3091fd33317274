import type { Progress } from '#bootstrap/progress.mjs';
import { readClusterRecord } from '#database/postgres/cluster-record.js';

import { Failure } from '#client/failure.js';
import type { DataFolders } from '../data-folder.js';
import { poolConnections, type PlannedMember, type ShopPlan } from '../plan.js';
import { postgresAnswers } from '../readiness.js';
import { retrySetUp } from '../retry-set-up.js';
import type { StateFolder } from '../state-folder.js';
import type { ProcessSupervisor } from '../process-supervisor.js';
import type { Values } from '../topology.js';
import { createCluster } from './create-cluster.js';
import { readOrMakeRecord } from './first-record.js';
import { createClusterRoles, createDatabases, writeReplicatorPassword } from './roles.js';
import { aloneServer, planServer, type ServerSettings } from './server.js';
import { adoptFormerFolder, inspectFolder, serverFolder } from './server-folder.js';
import { Servers, type PrimaryWork } from './servers.js';

export interface DatabaseContext {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly values: Values;
  readonly plan: ShopPlan;
  readonly supervisor: ProcessSupervisor;
  readonly progress: Progress;
  /** Those of the stage that runs, which `evolve` may change. */
  readonly currentDatabases: () => readonly string[];
}

/** Reason for the start of a primary. */
export interface StartedCluster {
  readonly servers: Servers;
  /** Whether a commit waits for a replica. */
  readonly isSynchronous: boolean;
  /** Resolves when the replicas respond, or after a timeout. Throws only if commits need one, and none responds. */
  readonly startReplicas: () => Promise<void>;
}

const firstMember = 'postgres-1';
/** Before the database failover runs, no replica can take the place of a primary that does not start. */
const primaryStartAttempts = 5;
const host = '127.0.0.1';

/** Starts PostgreSQL: a single server, or the primary of a cluster. */
export async function startDatabase(context: DatabaseContext): Promise<StartedCluster | undefined> {
  adoptFormerFolder(context.folders, firstMember);
  if (context.plan.members.length > 0) return startCluster(context);
  await startAlone(context);
  return undefined;
}

async function startAlone(context: DatabaseContext): Promise<void> {
  const { state, folders, plan, supervisor, progress } = context;
  // After a run with replicas, the last primary has the current data.
  const member = readClusterRecord(state.clusterRecordPath)?.primary ?? firstMember;
  if (inspectFolder(serverFolder(folders, member)).isStandby) {
    throw new Failure(`${member} stopped during its promotion. Start a stage with replicas first.`);
  }
  await createMissing(context, member);
  const port = plan.postgresPort;
  const server = { ...settingsOf(context), alone: true, name: aloneServer, member, port };
  await progress.step('PostgreSQL', async () => {
    await supervisor.start([planServer(folders, server)]);
    await retrySetUp(() => createDatabases(state, port, plan.databases));
  });
}

/** Makes the running single server the primary of a cluster, without a restart. */
export function growCluster(context: DatabaseContext): Promise<StartedCluster> {
  return startCluster(context, true);
}

async function startCluster(context: DatabaseContext, isRunning = false): Promise<StartedCluster> {
  const { state, folders, values, plan, supervisor, progress } = context;
  const { mode, synchronous } = { mode: values.postgres.failover, synchronous: values.postgres.synchronous };
  const names = plan.members.map(({ name }) => name);
  writeReplicatorPassword(state, folders);
  const record = readOrMakeRecord(state.clusterRecordPath, folders, names, { mode, synchronous });
  const primary = plan.members.find(({ name }) => name === record.primary);
  if (primary === undefined) throw new Error(`${record.primary} is not among ${names.join(', ')}`);
  await createMissing(context, primary.name);
  const servers = newServers(context);
  const makeRoles: PrimaryWork = async ({ port }) => {
    const databases = context.currentDatabases();
    await createDatabases(state, port, databases);
    await createClusterRoles(state, port, { services: databases, members: names });
  };
  await progress.step('PostgreSQL', async () => {
    const planned = { ...servers.plan(primary), startAttempts: primaryStartAttempts };
    if (isRunning) supervisor.rename(aloneServer, planned);
    else await supervisor.start([planned]);
    await retrySetUp(() => servers.servePrimary(makeRoles));
  });
  const replicas = plan.members.filter(({ name }) => name !== primary.name);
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
  return { servers, isSynchronous, startReplicas };
}

async function createMissing({ state, folders, progress }: DatabaseContext, member: string): Promise<void> {
  if (inspectFolder(serverFolder(folders, member)).exists) return;
  await progress.step('PostgreSQL data folder', () => createCluster(state, folders, member));
}

function newServers(context: DatabaseContext): Servers {
  const { state, folders, values, plan, supervisor, progress } = context;
  const isMember = (name: string): boolean =>
    plan.members.some((member: PlannedMember) => member.name === name);
  return new Servers({
    state,
    folders,
    recordPath: state.clusterRecordPath,
    members: plan.members.map(({ name, port }) => ({ name, host, port })),
    replicationMembers: plan.members.map(({ name, port, proxyPorts }) => ({
      name,
      host,
      port: proxyPorts?.replication ?? port,
    })),
    settings: settingsOf(context),
    hasFailover: () => values.services['database-failover'].replicas > 0,
    liveOthers: (member) =>
      supervisor.running().filter(({ name }) => isMember(name) && name !== member).length,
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

export function settingsOf({
  values,
  plan,
}: Pick<DatabaseContext, 'values' | 'plan'>): Omit<ServerSettings, 'alone'> {
  const { maxPreparedTransactions, sharedBuffersMb } = values.postgres;
  const needed = poolConnections(plan) + spareConnections;
  const maxConnections = Math.max(needed, minConnections);
  return { maxConnections, maxPreparedTransactions, sharedBuffersMb };
}
