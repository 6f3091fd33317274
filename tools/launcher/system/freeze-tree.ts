import { errorCode } from '#client/error-code.js';
import {
  isGone,
  listProcesses,
  processTree,
  signal,
  type ProcessEntry,
  type ProcessId,
} from './process-table.js';

/**
 * Stops a process and all its descendants. PostgreSQL has a process for each session, which continues if only the
 * parent stops. The parent stops first, so that it starts no further children.
 * @returns the stopped processes
 */
export function freezeTree(root: ProcessId): ProcessId[] {
  return signalTree(root, 'SIGSTOP');
}

/** Continues only processes that are still the same. */
export function thaw(frozen: readonly ProcessId[]): void {
  for (const one of frozen) signal(one, 'SIGCONT');
}

/** Kills a process and all its descendants at once, as a crash of their machine would. */
export function killTree(root: ProcessId): void {
  signalTree(root, 'SIGKILL');
}

function signalTree(root: ProcessId, name: NodeJS.Signals): ProcessId[] {
  const tree: ProcessEntry[] = processTree(root.pid, listProcesses());
  // Another process may have the same id by now.
  if (tree[0]?.startTime !== root.startTime) return [];
  for (const one of tree) signal(one, name);
  return tree;
}

export function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // macOS returns EPERM for a process group with only ended processes.
    if (!isGone(error) && errorCode(error) !== 'EPERM') throw error;
  }
}
