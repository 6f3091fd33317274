import { openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { devNull } from 'node:os';

import { asText, findCauseOfEnd } from './cause-of-end.js';

const tailLines = 15;
export const rotateAtBytes = 16 * 1024 * 1024;

/**
 * Opens a log for appending. A long log is renamed first, and one old log is kept. If the log cannot be written, the
 * process runs without one.
 */
export function openLog(path: string): number {
  try {
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > rotateAtBytes) renameSync(path, `${path}.1`);
    return openSync(path, 'a');
  } catch {
    return openSync(devNull, 'a');
  }
}

/** Last lines of a log for an error message, with JSON lines as text; empty without a log. */
export function logTail(path: string, offset = 0): string {
  return linesOf(path, offset).slice(-tailLines).map(asText).join('\n');
}

/** As `findCauseOfEnd`, for a log from `offset`. */
export function readCauseOfEnd(path: string, offset: number, hasCrashed: boolean): string | undefined {
  return findCauseOfEnd(linesOf(path, offset), hasCrashed);
}

/** Returns the message of a service's last log line, if that line reports that a lock blocks a migration. */
export function blockageMessage(path: string, offset: number): string | undefined {
  const [, message] = /"isBlocked":true,.*"msg":(".*")\}$/.exec(linesOf(path, offset).at(-1) ?? '') ?? [];
  return message === undefined ? undefined : (JSON.parse(message) as string);
}

/** Position at which the lines of the next start will begin. */
export function logOffset(path: string): number {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return size > rotateAtBytes ? 0 : size;
}

function linesOf(path: string, offset: number): string[] {
  try {
    return readFileSync(path).toString('utf8', offset).trimEnd().split('\n');
  } catch {
    return [];
  }
}
