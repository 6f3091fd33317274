/** Reads a user's file of requests, and keeps a sample of bounded size. */
import { Failure } from '#client/failure.js';
import { counted } from '#rendering/counted.js';
import { isSafeMethod, type RequestCounts } from '../load-plan.js';
import { toRequestTarget } from '../load-target.js';
import { LineReader, message, type FormatOptions } from './line-reader.js';
import type { ParsedRequest } from './parse-request.js';
import { readLines } from './read-lines.js';
import { BusiestStretch, UniformSample } from './samples.js';

export interface ReadOptions extends FormatOptions {
  readonly allowWrites: boolean;
  readonly seed: number;
  /** The beginnings of the paths to keep and to leave out. A `*` stands for any part of one segment. */
  readonly only?: readonly string[] | undefined;
  readonly skip?: readonly string[] | undefined;
  /** Leaves out the requests that nginx has answered by itself, if the log tells. */
  readonly needsUpstream?: boolean;
  /** Keeps successive requests instead of a uniform sample. */
  readonly keepsOrder?: boolean;
}

/** The format of a file is chosen by this many lines, or characters. */
const maxFirst = { lines: 1_000, length: 2 ** 22 } as const;
/** Frameworks treat a GET with one of these as another method. */
const methodOverride = /^x-(?:http-)?method(?:-override)?:|[?&]_method=/i;

export async function readRequests(
  file: string,
  options: ReadOptions,
): Promise<{ requests: ParsedRequest[]; counts: RequestCounts }> {
  const { allowWrites, seed, needsUpstream, keepsOrder } = options;
  const sample = keepsOrder ? new BusiestStretch() : new UniformSample(seed);
  const [only, skip] = [toPathPattern(options.only), toPathPattern(options.skip)];
  const leftOut = { writes: 0, otherPaths: 0, unreadable: 0, servedByNginx: 0 };
  const problems: string[] = [];
  let [lineNumber, usable, messages, firstMs, lastMs] = [0, 0, 0, Infinity, -Infinity];
  const { formats, unusedFields } = await readByFormat(file, options, (request) => {
    lineNumber += 1;
    if (request === undefined) return;
    if ('problem' in request) {
      leftOut.unreadable += 1;
      if (request === message) messages += 1;
      problems[Number(request === message)] ??= `line ${lineNumber}: ${request.problem}`;
      return;
    }
    const { atMs, hasUpstream } = request.logged ?? {};
    if (atMs !== undefined) [firstMs, lastMs] = [Math.min(firstMs, atMs), Math.max(lastMs, atMs)];
    if (only?.test(request.path) === false || skip?.test(request.path) === true) leftOut.otherPaths += 1;
    else if (needsUpstream && hasUpstream === false) leftOut.servedByNginx += 1;
    else if (!allowWrites && mayWrite(request)) leftOut.writes += 1;
    else {
      usable += 1;
      sample.offer(request);
    }
  });
  const firstProblem = problems[0] ?? problems[1];
  if (leftOut.unreadable - messages > usable + leftOut.writes + leftOut.otherPaths + leftOut.servedByNginx)
    throw new Failure(
      `Most lines of ${file} are not requests. The first is ${firstProblem}. For a log, give its log_format with --log-format.`,
    );
  // A time in whole seconds stands for the whole of that second.
  const spanMs = lastMs - firstMs + (lastMs % 1_000 === 0 ? 1_000 : 0);
  const { requests } = sample;
  const counts = {
    usable,
    sampled: requests.length,
    leftOut,
    firstProblem,
    formats: [...formats],
    unusedFields: [...unusedFields],
    rate: lastMs > firstMs ? (1_000 * usable) / spanMs : undefined,
  };
  if (usable === 0)
    throw new Failure([`${file} has no request to send.`, ...describeLeftOut(counts)].join(' '));
  return { requests, counts };
}

async function readByFormat(
  file: string,
  options: FormatOptions,
  take: (parsed: ReturnType<LineReader['read']>) => void,
): Promise<LineReader> {
  // A mistake in the options must not look like a mistake in the file.
  let reader = new LineReader([], options);
  let first: string[] | undefined = [];
  let length = 0;
  const begin = (lines: readonly string[]): void => {
    reader = new LineReader(lines, options);
    for (const line of lines) take(reader.read(line));
    first = undefined;
  };
  await readLines(file, (line) => {
    if (first === undefined) return take(reader.read(line));
    length += line.length;
    if (first.push(line) === maxFirst.lines || length > maxFirst.length) begin(first);
  });
  if (first !== undefined) begin(first);
  return reader;
}

function toPathPattern(prefixes: readonly string[] | undefined): RegExp | undefined {
  const toSource = (prefix: string): string =>
    toRequestTarget(prefix)
      .split('*')
      .map((part) => RegExp.escape(part))
      .join('[^/]*');
  return prefixes && new RegExp(`^(?:${prefixes.map(toSource).join('|')})`);
}

function mayWrite({ method, path, headers = [] }: ParsedRequest): boolean {
  return !isSafeMethod(method) || [path, ...headers].some((text) => methodOverride.test(text));
}

export function describeRequests(counts: RequestCounts): string {
  const { usable, sampled, formats, unusedFields } = counts;
  const source = sampled < usable ? `a sample of ${sampled.toLocaleString('en')} of the` : 'the';
  return [
    `The load draws from ${source} ${counted(usable, 'request')} of the file (format: ${formats.join(', ')}).`,
    ...describeLeftOut(counts),
    ...(unusedFields.length > 0 ? [`Fields that are not sent: ${unusedFields.join(', ')}.`] : []),
  ].join(' ');
}

function describeLeftOut({ leftOut, firstProblem }: RequestCounts): string[] {
  const { writes, otherPaths, unreadable, servedByNginx } = leftOut;
  const parts = [
    writes > 0 && `${counted(writes, 'request')} that may write (--allow-writes sends them)`,
    otherPaths > 0 && `${counted(otherPaths, 'request')} by --only or --skip`,
    servedByNginx > 0 && `${counted(servedByNginx, 'request')} that nginx had answered by itself`,
    unreadable > 0 && `${counted(unreadable, 'unusable line')} (${firstProblem})`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? [] : [`Left out: ${parts.join('; ')}.`];
}
