import { errorCount, type LoadResult } from './load-result.js';

/**
 * The capacity is the highest constant rate at which the p99 latency stays within a bound, at most 1 % of the requests
 * fail, and no queue grows.
 */
export const defaultMaxP99Ms = 500;
const maxFailedPercent = 1;
/** In a short probe, a queue that grows for ever could still be within the bound. A share of the elapsed time. */
const maxLatencyGrowth = 0.05;

/**
 * The ratio between the rates of two consecutive probes. While the search keeps moving in one direction, the first two
 * steps use this ratio, and each further step squares the previous ratio, up to `maxStride`.
 */
const stride = 1.1;
const maxStride = 3;
/**
 * The precision of the search. It adds probes until the highest served rate, the next failed rate above it, and the
 * rates that confirm both rates each differ from the neighbouring rate by at most this factor.
 */
const resolution = 1.13;
/**
 * If the highest served rate is far below this fraction of the estimated capacity, the search probes again at this
 * fraction of the estimate. The low result may be wrong, because a PostgreSQL vacuum can spoil several probes in a row.
 */
const recheckShare = 0.85;
export const maxProbes = 10;

/** One constant load of a search. */
export interface Probe {
  readonly rate: number;
  /** Expected responses per second. */
  readonly answered: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failedPercent: number;
  readonly verdict: 'served' | 'failing' | 'slow' | 'queueing';
}

/** The lower and the upper bound of the capacity according to the probes, in requests per second. */
export interface CapacityRange {
  /** 0 if no rate was served. */
  readonly min: number;
  /** Null if the shop served the highest rate of the search. */
  readonly max: number | null;
}

export function judgeProbe(
  rate: number,
  { total, seconds, rates, orders }: Pick<LoadResult, 'total' | 'seconds' | 'rates' | 'orders'>,
  maxP99Ms: number,
): Probe {
  const inMs = (us: number): number => Math.round(us / 100) / 10;
  const [p50Ms, p99Ms] = [inMs(total.latency.quantileUs(0.5)), inMs(total.latency.quantileUs(0.99))];
  const failedPercent = ((errorCount(total) + orders.pending) * 100) / Math.max(1, total.due);
  const medianMs = (second: number): number => inMs(seconds.at(second)?.latency.quantileUs(0.5) ?? 0);
  const figures = { rate, answered: rates.answered, p50Ms, p99Ms, failedPercent };
  if (failedPercent > maxFailedPercent || total.latency.count === 0)
    return { ...figures, verdict: 'failing' };
  if (p99Ms > maxP99Ms) return { ...figures, verdict: 'slow' };
  const isGrowing = medianMs(-1) - medianMs(0) > maxLatencyGrowth * (seconds.length - 1) * 1_000;
  return { ...figures, verdict: isGrowing ? 'queueing' : 'served' };
}

/** A smaller gain of throughput is within the noise of a few seconds. */
const minWarmUpGain = 1.1;

/**
 * Whether the throughput of a closed loop still rises, as it does while V8 optimizes a new shop. It compares the last
 * two thirds of the load, so a longer warm-up notices a slower rise.
 */
export function isWarmingUp(responsesPerSecond: readonly number[]): boolean {
  const third = Math.floor(responsesPerSecond.length / 3);
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
  const [before, latest] = [responsesPerSecond.slice(-2 * third, -third), responsesPerSecond.slice(-third)];
  return third > 0 && sum(latest) > minWarmUpGain * sum(before);
}

const maxEstimates = 3;

/**
 * Returns the rate at which the search starts: the throughput of a short closed-loop load. On a small machine, one
 * garbage collection can stall the shop for most of that load, and a search that starts far too low may never reach the
 * capacity. So the load is repeated if it had slow or failed requests, and the highest throughput is used.
 */
export async function estimateThroughput(
  runClosedLoop: () => Promise<Pick<Probe, 'rate' | 'verdict'>>,
): Promise<number> {
  let highest = 0;
  for (let count = 0; count < maxEstimates; count++) {
    const { rate, verdict } = await runClosedLoop();
    highest = Math.max(highest, rate);
    if (verdict === 'served') break;
  }
  return highest;
}

type Tried = Pick<Probe, 'rate' | 'answered' | 'verdict'>;

/** The highest rate that was served, and the lowest one above it that was not. */
export function boundsOf<One extends Tried>(
  probes: readonly One[],
): { served: One | undefined; unserved: One | undefined } {
  const sorted = probes.toSorted((one, other) => one.rate - other.rate);
  const at = sorted.findLastIndex(({ verdict }) => verdict === 'served');
  return { served: sorted[at], unserved: sorted[at + 1] };
}

/** Returns the second-highest rate that was served, and the second-lowest rate that was not. */
function confirmationsOf(probes: readonly Tried[]): { below: number | undefined; above: number | undefined } {
  const sorted = probes.toSorted((one, other) => one.rate - other.rate);
  return {
    below: sorted.filter(({ verdict }) => verdict === 'served').at(-2)?.rate,
    above: sorted.filter(({ verdict }) => verdict !== 'served').at(1)?.rate,
  };
}

/**
 * Near the capacity, a single probe can go either way. So each end of the range rests on two probes: the shop served two
 * rates at or above `min`, and failed at two rates at or below `max`.
 */
export function rangeOf(probes: readonly Tried[]): CapacityRange {
  const { served, unserved } = boundsOf(probes);
  const { below = served?.rate ?? 0, above = 0 } = confirmationsOf(probes);
  return { min: below, max: unserved === undefined ? null : Math.max(above, unserved.rate) };
}

/** Returns the rate of the next probe, or undefined at the end of the search. */
export function nextRate(estimate: number, probes: readonly Tried[], maxRate: number): number | undefined {
  if (probes.length >= maxProbes) return undefined;
  return missingRates(estimate, probes)
    .map((rate) => Math.min(maxRate, Math.max(1, Math.round(rate))))
    .find((rate) => !probes.some((probe) => probe.rate === rate));
}

/** Returns the factor of the next step, after this many steps in the same direction. */
const strideAfter = (steps: number): number => Math.min(maxStride, stride ** (2 ** Math.max(0, steps - 1)));

/**
 * Returns the rates that still need a probe, the most urgent first. The search moves away from the estimate in growing
 * steps until it has both a served rate and a higher failed rate. It then bisects between them, and finally confirms
 * each end of the range with a second probe.
 */
function missingRates(estimate: number, probes: readonly Tried[]): number[] {
  const { served, unserved } = boundsOf(probes);
  if (unserved === undefined) {
    const failedRates = probes.filter(({ verdict }) => verdict !== 'served').map(({ rate }) => rate);
    const servedInARow = probes.filter(({ rate }) => rate > Math.max(0, ...failedRates)).length;
    return [served ? Math.ceil(served.rate * strideAfter(servedInARow - 1)) : estimate];
  }
  if (served === undefined) {
    // No rate was served yet, so go down. The throughput of an overloaded shop is close to its capacity, which makes it
    // a good next rate. But a temporary stall also lowers the throughput, so limit how far the first steps go down.
    const achieved = Math.max(unserved.answered, unserved.rate / strideAfter(probes.length + 1));
    return [Math.floor(Math.min(achieved, unserved.rate / strideAfter(probes.length - 1)))];
  }
  const { below = 0, above = Infinity } = confirmationsOf(probes);
  const rates = [];
  if (unserved.rate > served.rate * resolution) {
    const middle = Math.sqrt(served.rate * unserved.rate);
    rates.push(Math.min(middle, Math.max(served.rate * stride, unserved.answered)));
  }
  if (above > unserved.rate * resolution) rates.push(Math.ceil(unserved.rate * stride));
  if (served.rate * resolution < recheckShare * estimate) rates.push(recheckShare * estimate);
  if (served.rate > below * resolution) rates.push(Math.floor(served.rate / stride));
  return rates;
}
