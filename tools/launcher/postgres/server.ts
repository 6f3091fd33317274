import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { waitFor } from '#client/wait-for.js';
import type { DataFolders } from '../state/data-folder.js';
import { isGone, listProcesses, workingFolder } from '../system/process-table.js';
import { postgresAnswers } from '../system/readiness.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';
import { passwordFileName } from './roles.js';
import { serverFolder } from './server-folder.js';
import { removeSegment, segmentOf, type Segment } from './shared-memory.js';

export interface ServerSettings {
  readonly maxConnections: number;
  readonly maxPreparedTransactions: number;
  readonly sharedBuffersMb: number;
  /** Whether the server is a single one, even if it was in a cluster before. */
  readonly alone: boolean;
}

export interface ServerPlan extends ServerSettings {
  /** Name of the process and of its log. */
  readonly name: string;
  /** Member whose data folder is used. */
  readonly member: string;
  readonly port: number;
  readonly startAttempts?: number;
  /** Prepares the data folder for the role of the server, before every start. */
  readonly prepare?: ProcessPlan['beforeStart'];
}

/**
 * Options of every server in a cluster, since each can become the primary. A replica must allow at least as
 * many connections, prepared transactions and senders as its primary. Settings that the database failover
 * changes at run time (primary_conninfo, synchronous_standby_names, recovery_min_apply_delay …) must not be
 * here: the command line overrides ALTER SYSTEM.
 */
const replicationOptions = {
  // `evolve` copies by logical replication, with two senders, slots and workers for each pair of databases. These
  // options cannot change while the server runs.
  wal_level: 'logical',
  max_wal_senders: 32,
  max_replication_slots: 32,
  max_worker_processes: 28,
  max_logical_replication_workers: 24,
  max_sync_workers_per_subscription: 1,
  wal_receiver_status_interval: '1s',
  // Interval at which a replica tries to connect to its primary. The default of 5 s would dominate the
  // duration of a failover.
  wal_retrieve_retry_interval: '200ms',
  // Time after which both ends detect a broken connection, instead of 60 s.
  wal_sender_timeout: '10s',
  wal_receiver_timeout: '10s',
  // With feedback, a long read on a replica would delay the vacuum on the primary. Without it, such a read is
  // cancelled after it has delayed the replay for max_standby_streaming_delay.
  hot_standby_feedback: 'off',
  max_standby_streaming_delay: '2s',
  // Flushes a clone at its first start with one call, instead of one for each of a thousand files.
  ...(process.platform === 'linux' && { recovery_init_sync_method: 'syncfs' }),
};

export function planServer(folders: DataFolders, plan: ServerPlan): ProcessPlan {
  const folder = serverFolder(folders, plan.member);
  const options: Record<string, string | number> = {
    port: plan.port,
    listen_addresses: '127.0.0.1',
    // The path of a socket is limited to 107 characters, which a state folder may exceed. TCP has no such
    // limit.
    unix_socket_directories: '',
    max_connections: plan.maxConnections,
    max_prepared_transactions: plan.maxPreparedTransactions,
    shared_buffers: `${plan.sharedBuffersMb}MB`,
    // The minimum. Only SERIALIZABLE takes these locks, and each server fills their table at its start.
    max_pred_locks_per_transaction: 10,
    jit: 'off',
    // Files in the server's folder. The default, POSIX shared memory, would outlast a killed server and its folder.
    dynamic_shared_memory_type: 'mmap',
    // For one disk and two cores, workers for reading ahead use memory without a benefit.
    ...(folders.postgres.major >= 18 && { io_method: 'sync' }),
    max_parallel_workers_per_gather: 0,
    autovacuum_max_workers: 2,
    ...replicationOptions,
    ...(folders.postgres.major >= 18 && { max_active_replication_origins: 32 }),
  };
  // Remembered, since the folder may be gone when the server ends.
  let segment: Segment | undefined;
  return {
    name: plan.name,
    kind: 'postgres',
    port: plan.port,
    command: join(folders.postgres.folder, 'bin/postgres'),
    args: ['-D', folder, ...Object.entries(options).flatMap(([key, value]) => ['-c', `${key}=${value}`])],
    environment: serverEnvironment(folders),
    workingFolder: folders.dataFolder,
    user: folders.user,
    // Fast shutdown ends all sessions. Its checkpoint shortens the next start.
    stopSignal: 'SIGINT',
    inBackground: true,
    startAttempts: plan.startAttempts ?? 5,
    isReady: async () => {
      const answers = await postgresAnswers(plan.port);
      segment = segmentOf(folder) ?? segment;
      return answers;
    },
    afterEnd: () => removeSegment(segmentOf(folder) ?? segment),
    beforeStart: async (reason, stopped) => {
      await clearPredecessor(folder, reason === 'replaced' ? 0 : predecessorTimeoutMs);
      await plan.prepare?.(reason, stopped);
      adjustSettingsFiles(folder, plan.alone);
    },
  };
}

/**
 * A slot keeps the WAL that a replica still needs. The limit prevents that a missing replica fills the disk. Such a
 * replica is cloned. `evolve` lifts the limit during a copy.
 */
const slotLimit = 'max_slot_wal_keep_size = 1GB';

/** Settings that may change while the server runs, which those of the command line cannot. */
function adjustSettingsFiles(folder: string, isAlone: boolean): void {
  const edit = (name: string, change: (text: string) => string): void => {
    const path = join(folder, name);
    if (!existsSync(path)) return;
    const text = readFileSync(path, 'utf8');
    if (change(text) !== text) writeFileSync(path, change(text));
  };
  edit('postgresql.conf', (text) => (text.includes(`\n${slotLimit}\n`) ? text : `${text}\n${slotLimit}\n`));
  // A single server must not wait for the replicas of an earlier cluster.
  const ofCluster = /^(synchronous_standby_names|default_transaction_read_only)\b.*\n/gm;
  if (isAlone) edit('postgresql.auto.conf', (text) => text.replace(ofCluster, ''));
}

export function serverEnvironment({ dataFolder }: DataFolders): Record<string, string> {
  return {
    PATH: process.env['PATH'] ?? '',
    LC_ALL: 'C',
    TZ: 'UTC',
    PGPASSFILE: join(dataFolder, passwordFileName),
  };
}

const predecessorTimeoutMs = 5_000;

/**
 * After a kill -9, the sessions of the server still hold its shared memory for a moment. The pid in its file
 * may belong to another program. Either would prevent the start.
 */
async function clearPredecessor(folder: string, politeMs: number): Promise<void> {
  const remaining = (): number[] =>
    listProcesses()
      .filter(({ command, pid }) => command === 'postgres' && workingFolder(pid) === folder)
      .map(({ pid }) => pid);
  const allGone = (timeoutMs: number): Promise<true | undefined> =>
    waitFor(() => remaining().length === 0, { timeoutMs, intervalMs: 20 });
  if (!(await allGone(politeMs))) {
    for (const pid of remaining()) kill(pid);
    await allGone(predecessorTimeoutMs);
  }
  await removeSegment(segmentOf(folder));
  const pidFile = join(folder, 'postmaster.pid');
  if (!existsSync(pidFile)) return;
  const pid = Number(readFileSync(pidFile, 'utf8').split('\n')[0]);
  const holder = listProcesses().find((entry) => entry.pid === pid);
  if (holder?.command !== 'postgres') rmSync(pidFile, { force: true });
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if (!isGone(error)) throw error;
  }
}
