import { readFileSync } from 'node:fs';

import { LauncherClient } from '#client/launcher-client.js';
import { clusterOfMember, serverName } from '#contract/database/cluster-names.js';
import type { MachineLoads } from '#contract/machines.js';
import { hasShiftableClock, measureOffsetMs } from '../faults/clocks/measure-offset.js';
import { treeMemoryBytes } from '../system/memory.js';
import { serverRole } from '../postgres/server-role.js';
import { findProcess, isAlive, listProcesses, type ProcessEntry } from '../system/process-table.js';
import { answersOk, postgresAnswers, redisAnswers } from '../system/readiness.js';
import type { RecordedTarget, RunRecord, RunningProcess } from '../state/run-record.js';
import { failoverRole, readCoordinator, readRelease, storeRole } from '../servers/service-role.js';
import type { StateFolder } from '../state/state-folder.js';

interface ProcessStatus {
  readonly name: string;
  readonly kind: string;
  readonly pid: number;
  readonly port: number | null;
  /** Only of a process that serves gRPC. */
  readonly grpcPort?: number;
  readonly state: 'ready' | 'unready' | 'dead';
  readonly memoryBytes: number;
  /** Of a coordinator with its term, a database failover, a member of the store, or a PostgreSQL server. */
  readonly role?: string;
  /** Set only for the active coordinator. */
  readonly term?: number;
  /** The version that the process reports. Set only for a service instance that responds. */
  readonly version?: string | undefined;
  /**
   * Set only for a canary instance: the percentage of the service's requests that go to its canary instances in total.
   */
  readonly canaryPercent?: number | undefined;
  /** With clock faults: how far its wall clock is ahead of this machine's, as the process reports it. */
  readonly clockOffsetMs?: number;
}

export interface ShopStatus {
  readonly stage: number | null;
  readonly url: string | null;
  readonly processes: readonly ProcessStatus[];
  readonly totalMemoryBytes: number;
  /** Only of a ready shop with CPU quotas. */
  readonly machines?: MachineLoads;
}

export const nothingRuns: ShopStatus = { stage: null, url: null, processes: [], totalMemoryBytes: 0 };

/** Queries the state of every process of a running shop. */
export async function inspectShop(state: StateFolder, record: RunRecord): Promise<ShopStatus> {
  // The checks below use CPU time of the machines.
  const machines = await readMachines(state, record).catch(() => undefined);
  const all = listProcesses();
  const { launcher, console } = record;
  const recorded = console === undefined ? record.processes : [...record.processes, console];
  const inspected = await Promise.all(
    recorded.map(async (running): Promise<ProcessStatus> => {
      const status = await inspectProcess(state, running, all);
      const hasClock =
        record.hasClockFaults === true &&
        hasShiftableClock(running) &&
        (running.kind === 'service' || status.state === 'ready');
      const clockOffsetMs = hasClock ? await measureOffsetMs(state, running) : undefined;
      const grpcPort = running.kind === 'store' ? running.port : running.grpcPort;
      return {
        ...status,
        ...(grpcPort !== undefined && { grpcPort }),
        ...(clockOffsetMs !== undefined && { clockOffsetMs }),
      };
    }),
  );
  // No order can be completed while no coordinator is active.
  const processes = lacksActiveCoordinator(inspected) ? inspected.map(withoutReadyCoordinator) : inspected;
  const own: ProcessStatus = {
    name: 'launcher',
    kind: 'launcher',
    pid: launcher.pid,
    port: null,
    state: isAlive(launcher) ? 'ready' : 'dead',
    memoryBytes: isAlive(launcher)
      ? treeMemoryBytes(launcher.pid, [findProcess(launcher.pid) ?? []].flat())
      : 0,
  };
  const listed = [...processes, own];
  const totalMemoryBytes = listed.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
  return {
    stage: record.stage,
    url: record.url,
    processes: listed,
    totalMemoryBytes,
    ...(machines && { machines }),
  };
}

/** Returns the processes that the launcher has planned, and that do not run. `inspectShop` does not list them. */
export function listMissing({ acts, processes }: RunRecord): RecordedTarget[] {
  return (acts?.targets ?? []).filter(({ name }) => processes.every((running) => running.name !== name));
}

type NamedProcess = Pick<ProcessStatus, 'name' | 'kind' | 'term'>;

function isCoordinator({ name, kind }: NamedProcess): boolean {
  return kind === 'service' && /^coordinator(-\d+)?$/.test(name);
}

/** Whether the shop has coordinators, and none of them holds the lease. */
export function lacksActiveCoordinator(processes: readonly NamedProcess[]): boolean {
  const coordinators = processes.filter(isCoordinator);
  return coordinators.length > 0 && coordinators.every(({ term }) => term === undefined);
}

function withoutReadyCoordinator(process: ProcessStatus): ProcessStatus {
  return isCoordinator(process) && process.state === 'ready' ? { ...process, state: 'unready' } : process;
}

async function readMachines(
  state: StateFolder,
  { machines, acts, launcher }: RunRecord,
): Promise<MachineLoads | undefined> {
  if (machines === undefined || acts === undefined || !isAlive(launcher)) return undefined;
  return new LauncherClient(acts.port, readFileSync(state.adminTokenPath, 'utf8').trim()).machineLoads();
}

async function inspectProcess(
  state: StateFolder,
  running: RunningProcess,
  all: readonly ProcessEntry[],
): Promise<ProcessStatus> {
  const { name, kind, pid, port } = running;
  if (!isAlive(running)) return { name, kind, pid, port, state: 'dead', memoryBytes: 0 };
  const health = (await isReady(running)) ? 'ready' : 'unready';
  const role = health === 'ready' ? await roleOf(state, running) : undefined;
  const lease = health === 'ready' && isCoordinator(running) && (await readCoordinator(port));
  const release = health === 'ready' && kind === 'service' && (await readRelease(port));
  const memoryBytes = treeMemoryBytes(pid, all);
  return {
    name,
    kind,
    pid,
    port,
    state: health,
    memoryBytes,
    ...(role !== undefined && { role }),
    ...lease,
    ...release,
  };
}

function roleOf(state: StateFolder, { name, kind, port }: RunningProcess): Promise<string | undefined> {
  if (name.startsWith('database-failover')) return failoverRole(port);
  if (kind === 'store') return storeRole(port);
  // A single PostgreSQL server has no role.
  if (kind === 'postgres' && name !== serverName(clusterOfMember(name))) return serverRole(state, port);
  return Promise.resolve(undefined);
}

function isReady({ kind, port, host }: RunningProcess): Promise<boolean> {
  switch (kind) {
    case 'postgres':
      return postgresAnswers(port);
    case 'redis':
      return redisAnswers(port);
    case 'nginx':
    case 'tcp-proxy':
    case 'console':
      return answersOk(port, '/healthz', host);
    case 'service':
    case 'store':
      return answersOk(port, '/readyz');
  }
}
