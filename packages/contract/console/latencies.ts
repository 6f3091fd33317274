import { isWorthRetrying, type Classification } from '../errors/outcome.js';

/**
 * A coarse histogram of request latencies, which is small enough to be read twice a second. Each bucket is 9 % wider
 * than the bucket before it, from 0.4 ms to 13 s.
 */
export interface Latencies {
  /** Requests by bucket. Empty buckets at the end are left out. */
  counts: number[];
  sumMs: number;
}

/** A request that takes longer counts as slow. A bucket ends exactly here. */
export const slowLimitMs = 100;
const bucketsPerDoubling = 8;
const limitBucket = 64;
const lastBucket = 120;

export const noLatencies = (): Latencies => ({ counts: [], sumMs: 0 });

/** True if the latency of a request counts. The Load screen shows every other request as failed. */
export const isServed = (result: Classification): boolean =>
  result.cause === 'pending' || !isWorthRetrying(result);

export function recordLatency(latencies: Latencies, ms: number): void {
  const exact = limitBucket + Math.ceil(bucketsPerDoubling * Math.log2(ms / slowLimitMs));
  const bucket = exact > 0 ? Math.min(lastBucket, exact) : 0;
  const { counts } = latencies;
  while (counts.length <= bucket) counts.push(0);
  counts[bucket] = (counts[bucket] ?? 0) + 1;
  latencies.sumMs += ms;
}

/** @param sign -1 subtracts an earlier reading of the same histogram */
export function addLatencies(left: Latencies, right: Latencies, sign: 1 | -1 = 1): Latencies {
  const length = Math.max(left.counts.length, right.counts.length);
  return {
    counts: Array.from({ length }, (_, at) => (left.counts[at] ?? 0) + sign * (right.counts[at] ?? 0)),
    sumMs: left.sumMs + sign * right.sumMs,
  };
}

export const sumOf = (counts: readonly number[]): number => counts.reduce((sum, count) => sum + count, 0);

/** @param limitMs `slowLimitMs`, doubled or halved any number of times, so that a bucket ends exactly there */
export const countSlow = ({ counts }: Latencies, limitMs = slowLimitMs): number =>
  sumOf(counts.slice(limitBucket + bucketsPerDoubling * Math.log2(limitMs / slowLimitMs) + 1));

/** Returns the middle of the bucket that has the quantile. The histogram must not be empty. */
export function quantileMs({ counts }: Latencies, share: number): number {
  let missing = share * sumOf(counts);
  const bucket = counts.findIndex((count) => (missing -= count) <= 0);
  return slowLimitMs * 2 ** ((bucket - limitBucket - 0.5) / bucketsPerDoubling);
}
