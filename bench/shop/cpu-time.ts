import { listCpuTimes } from '#launcher/system/cpu-times.js';
import { listProcesses, processTree } from '#launcher/system/process-table.js';
import type { RunningProcess } from '#launcher/state/run-record.js';

/** CPU seconds by part of the shop: `order`, `postgres`, … Copies of a service count together. */
export type CpuSeconds = Readonly<Record<string, number>>;

/** CPU time of each part since its start; empty on a system without /proc. */
export function readCpuSeconds(processes: readonly Pick<RunningProcess, 'name' | 'pid'>[]): CpuSeconds {
  const seconds: Record<string, number> = {};
  if (process.platform !== 'linux') return seconds;
  const all = listProcesses();
  const times = new Map(listCpuTimes().map(({ pid, cpuMs }) => [pid, cpuMs]));
  for (const { name, pid } of processes) {
    const part = partOf(name);
    const ms = processTree(pid, all).reduce((sum, entry) => sum + (times.get(entry.pid) ?? 0), 0);
    seconds[part] = (seconds[part] ?? 0) + ms / 1_000;
  }
  return seconds;
}

export function cpuSecondsBetween(before: CpuSeconds, after: CpuSeconds): CpuSeconds {
  return Object.fromEntries(
    Object.entries(after).map(([part, value]) => [part, value - (before[part] ?? 0)]),
  );
}

/** `order-2` is an instance of order. */
export function partOf(processName: string): string {
  return processName.replace(/-\d+$/, '');
}
