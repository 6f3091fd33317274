import { readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { threadId } from 'node:worker_threads';

/** The number of this thread in /proc/PID/task, or that of Node where the system has no such folder. */
export function readThreadId(): number {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')));
  } catch {
    return threadId;
  }
}
