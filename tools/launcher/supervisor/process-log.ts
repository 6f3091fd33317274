import { openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { devNull } from 'node:os';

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

/** Last lines of a log for an error message; empty without a log. */
export function logTail(path: string, offset = 0): string {
  return linesOf(path, offset).slice(-tailLines).join('\n');
}

/** The first fatal error of a service, Node, PostgreSQL or nginx. A stack trace often pushes it out of the last lines. */
export function fatalMessage(path: string, offset: number): string | undefined {
  for (const line of linesOf(path, offset)) {
    // PostgreSQL also says FATAL when it only rejects or ends a session.
    if (/the database system is|terminating connection|connection to client/.test(line)) continue;
    const [, ofService] = /^\{"level":(?:60|"fatal").*?"message":("(?:\\.|[^"\\])*")/.exec(line) ?? [];
    if (ofService !== undefined) return JSON.parse(ofService) as string;
    const [, text] = /(?:FATAL(?: ERROR)?:|PANIC:|\[emerg\])\s+(.+)/.exec(line) ?? [];
    if (text !== undefined) return text;
  }
  return undefined;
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
