import { errorCount, type LoadResult } from './load-result.js';

/**
 * The capacity is the highest constant rate at which the p99 latency stays within a bound, at most 1 % of the requests
 * fail, and no queue grows.
 */
export const defaultMaxP99Ms = 500;
const maxFailedPercent = 1;
/** In a short probe, a queue that grows for ever could still be within the bound. A share of the elapsed time. */
const maxLatencyGrowth = 0.05;

/** The factor between two probes. It is squared with each further step in one direction. */
const stride = 1.12;
/** The search ends when the rate that was not served is within this factor of the one that was. */
const resolution = 1.07;
/** A result far below this share of the estimate is checked by a probe there: a vacuum can spoil several probes in a row. */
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

/** Whether a single stall explains why a probe was not served: half of its seconds were far within the bound. */
export function isStall({ seconds }: Pick<LoadResult, 'seconds'>, maxP99Ms: number): boolean {
  const quickUs = (maxP99Ms * 1_000) / 2;
  const quick = seconds.filter((one) => errorCount(one) === 0 && one.latency.quantileUs(0.99) <= quickUs);
  return quick.length >= seconds.length / 2;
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

type Tried = Pick<Probe, 'rate' | 'verdict'>;

/** The highest rate that was served, and the lowest one above it that was not. */
export function boundsOf<One extends Tried>(
  probes: readonly One[],
): { served: One | undefined; unserved: One | undefined } {
  const sorted = probes.toSorted((one, other) => one.rate - other.rate);
  const at = sorted.findLastIndex(({ verdict }) => verdict === 'served');
  return { served: sorted[at], unserved: sorted[at + 1] };
}

/** Strides away from the estimate until the capacity is enclosed, and then bisects. Undefined at the end. */
export function nextRate(estimate: number, probes: readonly Tried[], maxRate: number): number | undefined {
  const { served, unserved } = boundsOf(probes);
  const factor = stride ** (2 ** (probes.length - 1));
  let wanted = estimate;
  if (served && unserved) {
    const isEnclosed = unserved.rate <= served.rate * resolution;
    if (isEnclosed && served.rate * resolution >= recheckShare * estimate) return undefined;
    wanted = isEnclosed ? recheckShare * estimate : Math.sqrt(served.rate * unserved.rate);
  } else if (served) wanted = Math.ceil(served.rate * Math.min(factor, 2));
  else if (unserved) wanted = Math.floor(unserved.rate / Math.min(factor, 4));
  const rate = Math.min(maxRate, Math.max(1, Math.round(wanted)));
  return probes.length >= maxProbes || probes.some((probe) => probe.rate === rate) ? undefined : rate;
}
