import { existsSync, linkSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { errorCode } from '#client/error-code.js';
import { findProcess, isAlive, type ProcessId } from './process-table.js';
import { readJson, writeJson, type StateFolder } from './state-folder.js';

export type ProcessKind = 'service' | 'store' | 'postgres' | 'redis' | 'nginx' | 'tcp-proxy' | 'console';

export interface RunningProcess extends ProcessId {
  readonly name: string;
  readonly kind: ProcessKind;
  readonly port: number;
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

/** Running processes, as written to run.json by the launcher. */
export interface RunRecord {
  readonly launcher: ProcessId;
  /** `stopped`: only the console runs, after a change of the stage that failed. */
  readonly phase: 'starting' | 'ready' | 'stopping' | 'stopped';
  readonly stage: number;
  readonly url: string;
  readonly processes: readonly RunningProcess[];
  /** Port on which the launcher accepts disturbances, and their possible targets, also those that are down. */
  readonly acts?: { readonly port: number; readonly targets: readonly RecordedTarget[] } | undefined;
  readonly console?: RunningConsole | undefined;
}

const pathOf = (state: StateFolder): string => join(state.path, 'run.json');

export function readRunRecord(state: StateFolder): RunRecord | undefined {
  return readJson(pathOf(state)) as RunRecord | undefined;
}

/** Does nothing if the state folder was deleted, so that the processes can still be stopped. */
export function writeRunRecord(state: StateFolder, record: RunRecord): void {
  if (existsSync(state.path)) writeJson(pathOf(state), record);
}

/** Writes the first record of a run. Returns false if another launcher has done so before. */
export function claimRun(state: StateFolder, record: RunRecord): boolean {
  const temporary = `${pathOf(state)}.claim-${process.pid}`;
  writeJson(temporary, record);
  try {
    linkSync(temporary, pathOf(state));
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

export function removeRunRecord(state: StateFolder): void {
  rmSync(pathOf(state), { force: true });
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
