import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

import { rotateAtBytes } from './process-log.js';

const checkIntervalMs = 500;

/**
 * Keeps each log of a folder near `rotateAtBytes` while its process runs.
 * @param onTrim gets the path of each log that begins anew
 * @returns the function that ends the checks
 */
export function keepLogsShort(folder: string, onTrim: (path: string) => void): () => void {
  const timer = setInterval(() => trimLogs(folder).forEach((path) => onTrim(path)), checkIntervalMs).unref();
  return () => clearInterval(timer);
}

/** Moves the end of each long log to NAME.log.1, and returns the paths of these logs. */
export function trimLogs(folder: string): string[] {
  const names = attempt(() => readdirSync(folder)) ?? [];
  const paths = names.filter((name) => name.endsWith('.log')).map((name) => join(folder, name));
  return paths.filter((path) => attempt(() => trim(path)));
}

/**
 * Copies and truncates, like logrotate's `copytruncate`. A process writes to its log directly, so it would keep writing
 * to a renamed file. It appends, so its next line lands at the new end.
 */
function trim(path: string): boolean {
  if (statSync(path).size <= rotateAtBytes) return false;
  const log = openSync(path, 'r+');
  try {
    const fromByte = fstatSync(log).size - rotateAtBytes;
    // Reading goes on into the lines that arrive meanwhile. So only a line between the read and the truncation is lost.
    const buffer = Buffer.allocUnsafe(2 * rotateAtBytes);
    let length = readSync(log, buffer, 0, rotateAtBytes, fromByte);
    length += readSync(log, buffer, length, rotateAtBytes, fromByte + length);
    // Truncate first, so that a full disk gets its space back even if the copy fails.
    ftruncateSync(log);
    const kept = buffer.subarray(0, length);
    attempt(() => writeFileSync(`${path}.1`, kept.subarray(kept.indexOf('\n') + 1)));
    return true;
  } finally {
    closeSync(log);
  }
}

/** A log that vanishes or cannot be written must not stop the launcher. */
function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
