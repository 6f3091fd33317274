import { isDeepStrictEqual } from 'node:util';
import { historyLimits, type Conditions, type Period, type Sample } from '#contract/console/balancing.js';
import { addTallies, emptyTally, figuresOf, type Tally } from './tally.js';

/** For this time after a change, requests that began before it still end. */
const settleMs = 900;
/** A period with less measured time or fewer requests is short. */
const minMeasuredMs = 2_900;
const minRequests = 100;
/** A period ends after this time without a request. */
const maxIdleMs = 3_000;
/** Opening the Shop screen sends a few requests. Only a longer series of requests counts as the load of a user's tool. */
const maxStrayRequests = 8;

interface OpenPeriod {
  readonly start: Pick<Period, 'number' | 'atMs' | 'conditions'>;
  settledAtMs: number;
  counted: Tally;
  /** The latest sample. It counts only after the next sample, because a change is observed up to a sample late. */
  held: Tally;
}

/** Divides the traffic into periods with equal conditions. */
export class History {
  samples: readonly Sample[] = [];
  periods: readonly Period[] = [];
  private open: OpenPeriod | undefined;
  private clockMs = 0;
  private idleMs = 0;
  private requestsSinceIdle = 0;

  get hasTraffic(): boolean {
    return this.open !== undefined;
  }

  /** @param isInForce false while nginx still uses another strategy than `conditions` names */
  add(conditions: Conditions, latest: Tally, isInForce: boolean): void {
    const tally = { ...latest, durationMs: latest.durationMs + (this.hasTraffic ? this.idleMs : 0) };
    const sample = figuresOf(tally);
    if (sample.requests === 0) {
      this.idleMs += latest.durationMs;
      if (this.idleMs < maxIdleMs) return;
      this.requestsSinceIdle = 0;
      return this.endPeriod();
    }
    this.idleMs = 0;
    this.requestsSinceIdle += sample.requests;
    if (conditions.load === undefined && this.requestsSinceIdle <= maxStrayRequests) return;
    if (!isDeepStrictEqual(conditions, this.open?.start.conditions)) this.endPeriod();
    const open = (this.open ??= this.beginPeriod(conditions));
    if (!isInForce) open.settledAtMs = this.clockMs + tally.durationMs + settleMs;
    open.counted = addTallies(open.counted, open.held);
    open.held = this.clockMs >= open.settledAtMs ? tally : emptyTally;
    this.clockMs += tally.durationMs;
    this.samples = [...this.samples, { ...sample, atMs: this.clockMs }].slice(-historyLimits.maxSamples);
    const figures = figuresOf(open.counted);
    const isShort = figures.durationMs < minMeasuredMs || figures.requests < minRequests;
    const earlier = this.periods.filter(({ number }) => number < open.start.number);
    this.periods = [...earlier, { ...open.start, ...figures, isShort }].slice(-historyLimits.maxPeriods);
  }

  endPeriod(): void {
    this.open = undefined;
    this.idleMs = 0;
  }

  /** The new period replaces a predecessor that was too brief for a mark of its own. */
  private beginPeriod(conditions: Conditions): OpenPeriod {
    const number = (this.periods.findLast(({ atMs }) => this.clockMs - atMs > settleMs)?.number ?? 0) + 1;
    const start = { number, atMs: this.clockMs, conditions };
    return { start, settledAtMs: this.clockMs + settleMs, counted: emptyTally, held: emptyTally };
  }
}
