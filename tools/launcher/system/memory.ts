import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

import { processTree, type ProcessEntry } from './process-table.js';

/**
 * Shrinks the heap of this process. After a start its young generation alone has 32 MiB. An ordinary collection keeps
 * them, and only the inspector can ask for one that does not.
 */
export async function shrinkHeap(): Promise<void> {
  if (!process.features.inspector) return;
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');
  // The response arrives within the collection's task, in which the session must not end.
  setImmediate(() => session.disconnect());
}

/**
 * Memory of a process with all its descendants, in bytes. It is the proportional set size if the system
 * provides it (a page of n processes counts 1/n in each), otherwise the resident set size.
 */
export function treeMemoryBytes(rootPid: number, all: readonly ProcessEntry[]): number {
  return processTree(rootPid, all)
    .map(({ pid }) => proportionalBytes(pid) ?? residentBytes(pid))
    .reduce((sum, bytes) => sum + bytes, 0);
}

/**
 * Like `treeMemoryBytes`, but excludes memory-mapped files such as program code, if the operating system reports them
 * separately. The pages of such a file are divided among all processes that map it, so the amount that is attributed to
 * one process changes when unrelated programs run.
 */
export function treeDataBytes(rootPid: number, all: readonly ProcessEntry[]): number {
  const files = processTree(rootPid, all).map(({ pid }) => proportionalBytes(pid, 'Pss_File') ?? 0);
  return treeMemoryBytes(rootPid, all) - files.reduce((sum, bytes) => sum + bytes, 0);
}

function proportionalBytes(pid: number, field = 'Pss'): number | undefined {
  try {
    const match = new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(
      readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'),
    );
    return match ? Number(match[1]) * 1024 : undefined;
  } catch {
    return undefined;
  }
}

function residentBytes(pid: number): number {
  try {
    const output = execFileSync('ps', ['-o', 'rss=', '-p', String(pid)], { encoding: 'utf8' });
    return Number(output.trim()) * 1024;
  } catch {
    return 0;
  }
}
