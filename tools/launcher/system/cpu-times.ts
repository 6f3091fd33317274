import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

import { childrenOf } from './process-table.js';

export interface CpuTime {
  readonly pid: number;
  readonly parentPid: number;
  /** User and system time since the start of the process. */
  readonly cpuMs: number;
}

/** On Linux, a process inherits the time of each child that has ended. */
export const includesEndedChildren = process.platform === 'linux';

/** The kernel's unit of CPU time in /proc, on every Linux that Node runs on. */
const msPerTick = 10;

/** The CPU time of every process; empty if the system does not tell. */
export function listCpuTimes(): CpuTime[] {
  if (process.platform !== 'linux') return listWithPs();
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? readFromProc(Number(name)) : []));
}

/** Measures a few processes with their children, without reading all processes. Only on Linux. */
export class TreeCpuMeter {
  private totalsMs = new Map<number, number>();

  /** @returns the CPU time since the previous call. A process counts from the call that names it first. */
  takeMs(pids: readonly number[]): number {
    const before = this.totalsMs;
    this.totalsMs = new Map();
    let usedMs = 0;
    for (const pid of pids) {
      const tree = [pid, ...childrenOf(pid)].flatMap(readFromProc);
      if (tree.length === 0) continue;
      // The time of a child that ends during the reading is missing until the next one finds it in the parent.
      const totalMs = Math.max(
        before.get(pid) ?? 0,
        tree.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
      );
      usedMs += totalMs - (before.get(pid) ?? totalMs);
      this.totalsMs.set(pid, totalMs);
    }
    return usedMs;
  }
}

function readFromProc(pid: number): CpuTime[] {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return [];
  }
  // proc(5): after the command come state and ppid, and from the twelfth field on utime, stime, cutime and cstime.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  return [{ pid, parentPid: Number(fields[1]), cpuMs: ticks * msPerTick }];
}

function listWithPs(): CpuTime[] {
  try {
    const output = execFileSync('ps', ['-ax', '-o', 'pid=,ppid=,time='], {
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return output.split('\n').flatMap((line) => parseCpuLine(line) ?? []);
  } catch {
    return [];
  }
}

/** macOS writes a time as `12:03.45`, others as `00:12:03`. */
export function parseCpuLine(line: string): CpuTime | undefined {
  const [, pid, parentPid, time] = /^\s*(\d+)\s+(\d+)\s+([\d:.]+)\s*$/.exec(line) ?? [];
  if (time === undefined) return undefined;
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return { pid: Number(pid), parentPid: Number(parentPid), cpuMs: Math.round(seconds * 1_000) };
}
