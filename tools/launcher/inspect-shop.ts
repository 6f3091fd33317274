import { readFileSync } from 'node:fs';

import { LauncherClient } from '#client/launcher-client.js';
import { clusterOfMember, serverName } from '#contract/database/cluster-names.js';
import type { MachineLoads } from '#contract/machines.js';
import { treeMemoryBytes } from './memory.js';
import { serverRole } from './postgres/server-role.js';
import { findProcess, isAlive, listProcesses, type ProcessEntry } from './process-table.js';
import { answersOk, postgresAnswers, redisAnswers } from './readiness.js';
import type { RunRecord, RunningProcess } from './run-record.js';
import { coordinatorRole, failoverRole, storeRole } from './service-role.js';
import type { StateFolder } from './state-folder.js';

interface ProcessStatus {
  readonly name: string;
  readonly kind: string;
  readonly pid: number;
  readonly port: number | null;
  readonly state: 'ready' | 'unready' | 'dead';
  readonly memoryBytes: number;
  /** Of a coordinator with its term, a database failover, a member of the store, or a PostgreSQL server. */
  readonly role?: string;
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
  const processes = await Promise.all(recorded.map((running) => inspectProcess(state, running, all)));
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
  const memoryBytes = treeMemoryBytes(pid, all);
  return { name, kind, pid, port, state: health, memoryBytes, ...(role !== undefined && { role }) };
}

function roleOf(state: StateFolder, { name, kind, port }: RunningProcess): Promise<string | undefined> {
  if (kind === 'service' && name.startsWith('coordinator')) return coordinatorRole(port);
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
