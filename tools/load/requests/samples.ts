/** Two ways to keep a bounded part of a file's requests. */
import { uniform } from '../schedule/request-mix.js';
import type { ParsedRequest } from './parse-request.js';

export const maxSampled = 20_000;
const maxSampledBytes = 32 * 2 ** 20;
const samplePurpose = 7;

/** Keeps the run of successive requests that took the least time. */
export class BusiestStretch {
  private best: ParsedRequest[] = [];
  private latest: ParsedRequest[] = [];
  private bytes = 0;

  get requests(): ParsedRequest[] {
    return this.best.length === 0 ? this.latest : this.best;
  }

  offer(request: ParsedRequest): void {
    this.latest.push(structuredClone(request));
    this.bytes += bytesOf(request);
    if (this.latest.length < maxSampled && this.bytes < maxSampledBytes) return;
    if (this.best.length === 0 || gapMsOf(this.latest) < gapMsOf(this.best)) this.best = this.latest;
    [this.latest, this.bytes] = [[], 0];
  }
}

function gapMsOf(requests: readonly ParsedRequest[]): number {
  const timesMs = requests.flatMap(({ logged }) => logged?.atMs ?? []);
  return timesMs.length === 0 ? Infinity : (Math.max(...timesMs) - Math.min(...timesMs)) / timesMs.length;
}

/** Reservoir sampling (Vitter's algorithm R). Large requests make the reservoir smaller. */
export class UniformSample {
  readonly requests: ParsedRequest[] = [];
  private offered = 0;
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
