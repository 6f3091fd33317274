/** Reads a user's file of requests, and keeps a uniform sample of bounded size. */
import { Failure } from '#client/failure.js';
import { counted } from '#rendering/counted.js';
import { isSafeMethod, type RequestCounts } from '../load-plan.js';
import { uniform } from '../schedule/request-mix.js';
import { parseRequest, type ParsedRequest } from './parse-request.js';
import { readLines } from './read-lines.js';

export interface ReadOptions {
  readonly allowWrites: boolean;
  readonly seed: number;
  /** Requests for other paths are left out. */
  readonly prefix?: string | undefined;
}

export const maxSampled = 20_000;
const maxSampledBytes = 32 * 2 ** 20;
const samplePurpose = 7;
/** Frameworks treat a GET with one of these as another method. */
const methodOverride = /^x-(?:http-)?method(?:-override)?:|[?&]_method=/i;

export async function readRequests(
  file: string,
  { allowWrites, seed, prefix = '/' }: ReadOptions,
): Promise<{ requests: ParsedRequest[]; counts: RequestCounts }> {
  const sample = new Sample(seed);
  const leftOut = { writes: 0, otherPaths: 0, unreadable: 0 };
  let firstProblem: string | undefined;
  let lineNumber = 0;
  await readLines(file, (line) => {
    lineNumber += 1;
    const request = parseRequest(line);
    if (request === undefined) return;
    if ('problem' in request) {
      leftOut.unreadable += 1;
      firstProblem ??= `line ${lineNumber}: ${request.problem}`;
    } else if (!request.path.startsWith(prefix)) leftOut.otherPaths += 1;
    else if (!allowWrites && mayWrite(request)) leftOut.writes += 1;
    else sample.offer(request);
  });
  const { requests, offered: usable } = sample;
  if (leftOut.unreadable > usable + leftOut.writes + leftOut.otherPaths)
    throw new Failure(`Most lines of ${file} are not requests. The first is ${firstProblem}.`);
  const counts = { usable, sampled: requests.length, leftOut, firstProblem };
  if (usable === 0)
    throw new Failure([`${file} has no request to send.`, ...describeLeftOut(counts)].join(' '));
  return { requests, counts };
}

function mayWrite({ method, path, headers = [] }: ParsedRequest): boolean {
  return !isSafeMethod(method) || [path, ...headers].some((text) => methodOverride.test(text));
}

export function describeRequests(counts: RequestCounts): string {
  const { usable, sampled } = counts;
  const source = sampled < usable ? `a sample of ${sampled.toLocaleString('en')} of the` : 'the';
  return [
    `The load draws from ${source} ${counted(usable, 'request')} of the file.`,
    ...describeLeftOut(counts),
  ].join(' ');
}

function describeLeftOut({
  leftOut: { writes, otherPaths, unreadable },
  firstProblem,
}: RequestCounts): string[] {
  const parts = [
    writes > 0 && `${counted(writes, 'request')} that may write (--allow-writes sends them)`,
    otherPaths > 0 && `${counted(otherPaths, 'request')} outside the candidate's location`,
    unreadable > 0 && `${counted(unreadable, 'unusable line')} (${firstProblem})`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? [] : [`Left out: ${parts.join('; ')}.`];
}

/** Reservoir sampling (Vitter's algorithm R). Large requests make the reservoir smaller. */
class Sample {
  readonly requests: ParsedRequest[] = [];
  offered = 0;
  private size = maxSampled;
  private bytes = 0;

  constructor(private readonly seed: number) {}

  offer(request: ParsedRequest): void {
    const { requests } = this;
    const place = Math.floor(uniform(this.seed, this.offered, samplePurpose) * ++this.offered);
    if (requests.length === this.size) {
      if (place >= this.size) return;
      this.remove(place);
    }
    // A part of a string would keep the whole chunk of the file in memory.
    requests.push(structuredClone(request));
    this.bytes += bytesOf(request);
    while (this.bytes > maxSampledBytes) {
      this.remove(Math.floor(uniform(this.seed, -requests.length, samplePurpose) * requests.length));
      this.size = requests.length;
    }
  }

  private remove(place: number): void {
    const [removed, last] = [this.requests[place], this.requests.pop()];
    if (removed === undefined || last === undefined) return;
    this.bytes -= bytesOf(removed);
    if (removed !== last) this.requests[place] = last;
  }
}

function bytesOf({ path, headers = [], body = '' }: ParsedRequest): number {
  return headers.reduce((sum, line) => sum + line.length, path.length + body.length);
}
