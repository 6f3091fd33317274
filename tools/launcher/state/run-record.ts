import { linkSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { errorCode } from '#client/error-code.js';
import type { ShopMachines } from '#contract/machines.js';
import { findProcess, isAlive, outputFile, type ProcessId } from '../system/process-table.js';
import { readSpareRecord, removeSpareRecord, writeSpareRecord } from './spare-record.js';
import { inodeOf, isSameFile, readIdentity } from './state-files.js';
import { describeFolder, isInPlace, readJson, writeJson, type StateFolder } from './state-folder.js';

export type ProcessKind = 'service' | 'store' | 'postgres' | 'redis' | 'nginx' | 'tcp-proxy' | 'console';

export interface RunningProcess extends ProcessId {
  readonly name: string;
  readonly kind: ProcessKind;
  readonly port: number;
  /** Only of a service with a gRPC server. */
  readonly grpcPort?: number | undefined;
  /** Only under `npm run dev`: the JavaScript file that it runs, relative to the repository. */
  readonly program?: string | undefined;
  /** Address on which it listens. Absent: 127.0.0.1. */
  readonly host?: string;
}

/** The web console. It observes the shop, and is none of its processes. */
export interface RunningConsole extends RunningProcess {
  readonly url: string;
}

export interface RecordedTarget extends Pick<RunningProcess, 'name' | 'kind' | 'port'> {
  /** For a server its kind. */
  readonly service: string;
}

export interface RecordedMachines extends ShopMachines {
  /** The control group that the launcher has made. */
  readonly cgroup?: string | undefined;
}

/** Running processes, as written to run.json by the launcher. */
export interface RunRecord {
  readonly launcher: ProcessId;
  /** The inode of the state folder, which tells the folder from a copy. */
  readonly folderInode?: string | undefined;
  /** `stopped`: only the console runs, after a change of the stage that failed. */
  readonly phase: 'starting' | 'ready' | 'stopping' | 'stopped';
  readonly stage: number;
  readonly url: string;
  readonly processes: readonly RunningProcess[];
  /** Port on which the launcher accepts disturbances, and their possible targets, also those that are down. */
  readonly acts?: { readonly port: number; readonly targets: readonly RecordedTarget[] } | undefined;
  /** Whether the clocks of its processes can be shifted. */
  readonly hasClockFaults?: boolean;
  /** Absent without CPU quotas. */
  readonly machines?: RecordedMachines | undefined;
  readonly console?: RunningConsole | undefined;
  /** The problem with the state folder, in one sentence. */
  readonly trouble?: string | undefined;
}

const pathOf = (state: StateFolder): string => join(state.path, 'run.json');

export function readRunRecord(state: StateFolder): RunRecord | undefined {
  const spare = readSpareRecord(state.path);
  const fromSpare = spare?.stateId === state.id ? (spare.record as RunRecord) : undefined;
  // During trouble, run.json is out of date.
  if (fromSpare?.trouble !== undefined || !isInPlace(state)) return fromSpare;
  const record = readJson(pathOf(state)) as RunRecord | undefined;
  return record && isOfOriginal(record, state) ? undefined : record;
}

/** The run of the original, if this folder was copied from a shop that is still running. */
export function findRunOfOriginal(state: StateFolder): RunRecord | undefined {
  const record = readJson(pathOf(state)) as RunRecord | undefined;
  return record && isOfOriginal(record, state) ? record : undefined;
}

/** A record whose processes have all ended can do no harm, and counts as the folder's own. */
function isOfOriginal({ launcher, processes, folderInode }: RunRecord, state: StateFolder): boolean {
  const isElsewhere = folderInode !== undefined && folderInode !== inodeOf(state.path);
  return isElsewhere && [launcher, ...processes].some(isAlive);
}

/** True if the process writes its log into another state folder. A copy and its original can have the same id. */
export function logsElsewhere({ pid }: ProcessId, state: StateFolder): boolean {
  const log = outputFile(pid);
  if (log === undefined) return false;
  const folder = dirname(dirname(log));
  return !isSameFile(folder, state.path) && readIdentity(folder) !== undefined;
}

/** A state folder that was at this path while its shop was running, and is gone or cannot be read. */
export function findLostStateFolder(path: string): StateFolder | undefined {
  const spare = readSpareRecord(path);
  const state = spare && describeFolder(path, spare.stateId);
  return state && !isInPlace(state) ? state : undefined;
}

/** Never throws: a launcher that cannot write must still supervise and stop its processes. */
export function writeRunRecord(state: StateFolder, record: RunRecord): void {
  try {
    if (isInPlace(state)) writeJson(pathOf(state), record);
    writeSpareRecord(state, record);
  } catch (error) {
    const trouble = `The state folder ${state.path} is not writable (${String(errorCode(error))}).`;
    writeSpareRecord(state, { ...record, trouble: record.trouble ?? trouble });
  }
}

/** Writes the first record of a run. Returns false if another launcher has done so before. */
export function claimRun(state: StateFolder, record: RunRecord): boolean {
  const temporary = `${pathOf(state)}.claim-${process.pid}`;
  writeJson(temporary, record);
  try {
    linkSync(temporary, pathOf(state));
    writeSpareRecord(state, record);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

export function removeRunRecord(state: StateFolder): void {
  removeSpareRecord(state);
  try {
    if (isInPlace(state)) rmSync(pathOf(state), { force: true });
  } catch {
    // The folder is not writable. The record that stays names only ended processes.
  }
}

/** Record of a running launcher, or undefined. */
export function findLiveRun(state: StateFolder): RunRecord | undefined {
  const record = readRunRecord(state);
  return record && isAlive(record.launcher) ? record : undefined;
}

export function ownProcessId(): ProcessId {
  const entry = findProcess(process.pid);
  if (!entry) throw new Error('the list of processes does not contain this process');
  return { pid: entry.pid, startTime: entry.startTime };
}
