import { percentile } from '#hosts/observe/write-gap.js';

export type Kind = 'order' | 'page';

/** The outcome of a request, as its client sees it. */
export type Ending =
  /** The expected response, before the deadline. */
  | 'good'
  /** A stale response from the cache, since the shop was overloaded. */
  | 'degraded'
  /** Rejected without effect: 503 overloaded, or 429 of the coordinator. */
  | 'refused'
  /** 202: the order continues, and its outcome is still unknown. */
  | 'pending'
  /** Any other response, or a broken connection. */
  | 'failed'
  /** No response before the deadline, or no free connection to send the request. */
  | 'timeout';

export type EndingCounts = Readonly<Record<Ending, number>>;

const endings: readonly Ending[] = ['good', 'degraded', 'refused', 'pending', 'failed', 'timeout'];

export interface KindSummary {
  readonly perSecond: Readonly<Record<Ending, number>>;
  readonly offeredPerSecond: number;
  /** Good or degraded. */
  readonly goodputPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Latency of a rejection; undefined without one. */
  readonly refusalP99Ms?: number;
}

export type Summary = Readonly<Record<Kind, KindSummary>>;

/** Counts the outcomes of requests, with the latencies of good responses and rejections. */
export class Tally {
  private readonly counts = new Map<string, number>();
  private recent = newCounts();
  private readonly latencies: Record<Kind, number[]> = { order: [], page: [] };
  private readonly refusals: Record<Kind, number[]> = { order: [], page: [] };

  add(kind: Kind, ending: Ending, latencyMs: number): void {
    this.recent[ending] += 1;
    const key = `${kind} ${ending}`;
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
    if (ending === 'good' || ending === 'degraded') this.latencies[kind].push(latencyMs);
    if (ending === 'refused') this.refusals[kind].push(latencyMs);
  }

  /** The requests since the previous call. */
  countRecent(): EndingCounts {
    const recent = this.recent;
    this.recent = newCounts();
    return recent;
  }

  summarize(seconds: number): Summary {
    return { order: this.ofKind('order', seconds), page: this.ofKind('page', seconds) };
  }

  private ofKind(kind: Kind, seconds: number): KindSummary {
    const rates = endings.map((ending) => (this.counts.get(`${kind} ${ending}`) ?? 0) / seconds);
    const perSecond = Object.fromEntries(endings.map((ending, index) => [ending, rates[index] ?? 0]));
    const refusals = this.refusals[kind];
    return {
      perSecond: perSecond as Record<Ending, number>,
      offeredPerSecond: rates.reduce((sum, rate) => sum + rate, 0),
      goodputPerSecond: (rates[0] ?? 0) + (rates[1] ?? 0),
      p50Ms: percentile(this.latencies[kind], 50),
      p99Ms: percentile(this.latencies[kind], 99),
      ...(refusals.length > 0 && { refusalP99Ms: percentile(refusals, 99) }),
    };
  }
}

function newCounts(): Record<Ending, number> {
  return { good: 0, degraded: 0, refused: 0, pending: 0, failed: 0, timeout: 0 };
}
