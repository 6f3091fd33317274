import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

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
