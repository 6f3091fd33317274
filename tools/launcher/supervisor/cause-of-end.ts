import { stripVTControlCharacters } from 'node:util';

/** The fields of a JSON line of a service's log. */
interface LogRecord {
  readonly level?: unknown;
  readonly msg?: unknown;
  readonly err?: { readonly message?: unknown; readonly stack?: unknown } | null;
}

/** A fatal line that is followed by more lines than this has not ended the process. */
const maxLinesAfterFatal = 10;
const maxCauseLines = 20;
const maxLineLength = 500;

/** Returns a line of a log as one line of text. */
export function asText(line: string): string {
  const record = parseRecord(line);
  if (record === undefined) return shorten(line);
  const parts = [record.level, record.msg, record.err?.message].filter((part) => typeof part === 'string');
  return shorten([...new Set(parts.map((part) => part.split('\n')[0]))].join(': '));
}

/**
 * Returns the fatal error of a service, Node, PostgreSQL or nginx. It may have several lines.
 *
 * @param hasCrashed true for a service that has ended with an error code. Its last plain text is then a cause too.
 */
export function findCauseOfEnd(lines: readonly string[], hasCrashed: boolean): string | undefined {
  const lastRecord = lines.findLastIndex((line) => parseRecord(line) !== undefined);
  const plain = lines.slice(lastRecord + 1).map((line) => stripVTControlCharacters(line));
  const cause =
    findFatalRecord(lines.slice(-maxLinesAfterFatal)) ??
    findFatalText(plain) ??
    (hasCrashed ? (findUncaughtError(plain) ?? [...new Set(plain)].slice(-maxCauseLines).join('\n')) : '');
  const kept = cause.split('\n').filter((line) => line.trim() !== '');
  return kept.length === 0 ? undefined : kept.slice(0, maxCauseLines).map(shorten).join('\n  ');
}

function findFatalRecord(lines: readonly string[]): string | undefined {
  const fatal = lines
    .map(parseRecord)
    .findLast((record) => record?.level === 'fatal' || record?.level === 60);
  if (fatal === undefined) return undefined;
  const message = fatal.err?.message ?? fatal.msg;
  const stack = typeof fatal.err?.stack === 'string' ? fatal.err.stack.split('\n') : [];
  return typeof message === 'string' ? [message, findOwnFrame(stack) ?? ''].join('\n') : undefined;
}

/** The first fatal error of PostgreSQL, nginx or V8. */
function findFatalText(lines: readonly string[]): string | undefined {
  return lines
    // PostgreSQL also says FATAL when it only rejects or ends a session.
    .filter((line) => !/the database system is|terminating connection|connection to client/.test(line))
    .map((line) => /(?:FATAL(?: ERROR)?:|PANIC:|\[emerg\])\s+(.+)/.exec(line)?.[1])
    .find((text) => text !== undefined);
}

/** Node prints the place and the source line of an uncaught error, then its name and message, and then its stack. */
function findUncaughtError(lines: readonly string[]): string | undefined {
  const heading = /^(?:\[Nest\].*? ERROR \[\w+\] )?((?:[A-Z]\w*)?(?:Error|Exception)(?: \[\w+\])?: .*)/;
  const start = lines.findLastIndex((line) => heading.test(line));
  if (start === -1) return undefined;
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => /^\s+at /.test(line));
  const place = lines.slice(0, start).findLast((line) => /^(file:\/\/)?\/.*:\d+$/.test(line));
  const frame = findOwnFrame(rest) ?? (place === undefined ? '' : `at ${place}`);
  return [heading.exec(lines[start] ?? '')?.[1], ...rest.slice(0, Math.max(0, end)), frame].join('\n');
}

/** The first frame of a stack that is in the service's own code. */
function findOwnFrame(stack: readonly string[]): string | undefined {
  const isForeign = / at async |node_modules|node:|\/(dist\/bundle|packages)\//;
  return stack.find((line) => /^\s+at .*\//.test(line) && !isForeign.test(line))?.trim();
}

function parseRecord(line: string): LogRecord | undefined {
  if (!line.startsWith('{"level":')) return undefined;
  try {
    return JSON.parse(line) as LogRecord;
  } catch {
    return undefined;
  }
}

function shorten(line: string): string {
  return line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line;
}
