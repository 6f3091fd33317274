/** The three figures of a candidate, and the interval of the difference between two candidates. */
import { median } from '#load/median.js';
import { criticalValue } from './student.js';

/** In the order in which they decide, unless the user puts the p99 before the mean. */
export const figureNames = ['errors', 'mean', 'p99'] as const;
export type FigureName = (typeof figureNames)[number];
/** `errors` is a share of the requests. The latencies are in milliseconds. */
export type Figures = Readonly<Record<FigureName, number>>;

/** One measurement of one candidate. */
export interface Block {
  readonly requests: number;
  readonly errors: number;
  /** Ascending. They include timeouts, but no quick failures, so that a server that rejects fast does not look fast. */
  readonly latenciesMs: Float64Array;
  readonly sumMs: number;
}

/** How much lower a figure is under a candidate than under its rival. */
export interface Gain {
  readonly rival: number;
  readonly candidate: number;
  /** The interval of `rival - candidate`. An end is infinite if the blocks cannot bound it. */
  readonly low: number;
  readonly high: number;
}

/** A round counts with at most this many times the median gain. */
const maxGainFactor = 1.5;
const tailShare = 0.01;
/** A normal variable exceeds this many standard deviations once in 5,000 times. */
const knownCritical = 3.5;
/** The search for a percentile covers these latencies, and ends within 0.1 % of the result. */
const search = { minMs: 0.01, maxMs: 200_000, steps: 14 } as const;

export function toBlock(latenciesMs: readonly number[], requests: number, errors: number): Block {
  return { requests, errors, latenciesMs: Float64Array.from(latenciesMs).sort(), sumMs: sum(latenciesMs) };
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

const totalOf = (blocks: readonly Block[], pick: (block: Block) => number): number =>
  blocks.reduce((total, block) => total + pick(block), 0);
const timedOf = ({ latenciesMs }: Block): number => latenciesMs.length;

/** The figures of all requests together. The p99 of a single block would miss a stall that comes every few blocks. */
export function figuresOf(blocks: readonly Block[]): Figures {
  const requests = totalOf(blocks, (block) => block.requests);
  return {
    errors: totalOf(blocks, (block) => block.errors) / Math.max(1, requests),
    mean: totalOf(blocks, (block) => block.sumMs) / Math.max(1, totalOf(blocks, timedOf)),
    p99: percentileOf(blocks, tailShare),
  };
}

/** Returns the latency that only the share `slower` of the requests exceeds. */
export function percentileOf(blocks: readonly Block[], slower: number): number {
  const allowed = slower * totalOf(blocks, timedOf);
  if (allowed === 0) return 0;
  return findLatency((limitMs) => totalOf(blocks, (block) => countAbove(block, limitMs)) <= allowed);
}

/**
 * Compares the blocks of the same rounds. The round is the unit of the statistics, because the requests of a block
 * share their queues and stalls, and are not independent.
 *
 * @param risk the probability that the true gain lies beyond one given end of its interval
 */
export function gainsOf(
  rival: readonly Block[],
  candidate: readonly Block[],
  risk: number,
): Record<FigureName, Gain> {
  const critical = criticalValue(rival.length - 1, risk);
  const [before, after] = [figuresOf(rival), figuresOf(candidate)];
  const gain = (name: FigureName, low: number, high: number): Gain => {
    const ends = critical === Infinity ? { low: -Infinity, high: Infinity } : { low, high };
    return { rival: before[name], candidate: after[name], ...ends };
  };
  const paired = (name: FigureName, figureOf: (block: Block) => number, minRadius = 0): Gain => {
    const rounds = rival.map((block, round) => ({
      weight: block.requests,
      gain: figureOf(block) - figureOf(candidate[round] ?? block),
    }));
    const losses = rounds.map((round) => ({ ...round, gain: -round.gain }));
    const difference = before[name] - after[name];
    const [low, high] = [lowerBound(rounds, critical), -lowerBound(losses, critical)];
    return gain(name, Math.min(low, difference - minRadius), Math.max(high, difference + minRadius));
  };
  // Blocks without any error have no spread, and still leave room for about three errors (the rule of three).
  const unseenErrors =
    3 /
    Math.max(
      1,
      totalOf(rival, (block) => block.requests),
    );
  const [rivalTail, ownTail] = [tailRange(rival, critical), tailRange(candidate, critical)];
  return {
    errors: paired('errors', ({ errors, requests }) => errors / Math.max(1, requests), unseenErrors),
    mean: paired('mean', (block) => block.sumMs / Math.max(1, timedOf(block))),
    // Two intervals give that of their difference by Zou and Donner, Statistics in Medicine 27, 2008.
    p99: gain(
      'p99',
      before.p99 - after.p99 - Math.hypot(before.p99 - rivalTail.low, ownTail.high - after.p99),
      before.p99 - after.p99 + Math.hypot(rivalTail.high - before.p99, after.p99 - ownTail.low),
    ),
  };
}

/**
 * Returns a lower bound of the mean gain. One round with a huge gain would widen the interval until it includes zero.
 * So a second bound cuts large gains down, which can only lower their mean. Losses always count in full.
 */
function lowerBound(rounds: readonly { weight: number; gain: number }[], critical: number): number {
  const gains = rounds.map(({ gain }) => gain).filter((gain) => gain > 0);
  const total = Math.max(1, sum(rounds.map(({ weight }) => weight)));
  const boundWith = (limit: number): number => {
    const mean = sum(rounds.map(({ weight, gain }) => weight * Math.min(gain, limit))) / total;
    return (
      mean -
      critical *
        standardError(rounds.map(({ weight, gain }) => (weight * (Math.min(gain, limit) - mean)) / total))
    );
  };
  return Math.max(boundWith(Infinity), boundWith(gains.length === 0 ? 0 : maxGainFactor * median(gains)));
}

/** What each block adds to the error of the ratio Σ part / Σ whole. A longer block weighs more. */
function residualsOf(
  blocks: readonly Block[],
  part: (block: Block) => number,
  whole: (block: Block) => number,
): number[] {
  const total = Math.max(1, totalOf(blocks, whole));
  const ratio = totalOf(blocks, part) / total;
  return blocks.map((block) => (part(block) - ratio * whole(block)) / total);
}

function standardError(residuals: readonly number[]): number {
  const { length } = residuals;
  return Math.sqrt((sum(residuals.map((residual) => residual * residual)) * length) / (length - 1));
}

/** The latencies that could be the true p99: the share of slower requests does not clearly differ from 1 %. */
function tailRange(blocks: readonly Block[], critical: number): { low: number; high: number } {
  const total = Math.max(1, totalOf(blocks, timedOf));
  // Even independent requests leave this spread. It is known and not estimated, so it needs no wider t.
  const minSpread = Math.sqrt((tailShare * (1 - tailShare)) / total) * Math.min(1, knownCritical / critical);
  const score = (limitMs: number): number => {
    const slower = (block: Block): number => countAbove(block, limitMs);
    const spread = Math.max(minSpread, standardError(residualsOf(blocks, slower, timedOf)));
    return (totalOf(blocks, slower) / total - tailShare) / spread;
  };
  const isBounded = tailShare / minSpread > critical;
  return {
    low: findLatency((limitMs) => score(limitMs) <= critical),
    high: isBounded ? findLatency((limitMs) => score(limitMs) < -critical) : Infinity,
  };
}

/** Returns the lowest latency that passes, by bisection on a logarithmic scale. */
function findLatency(passes: (limitMs: number) => boolean): number {
  let [low, high]: [number, number] = [search.minMs, search.maxMs];
  for (let step = 0; step < search.steps; step++) {
    const middle = Math.sqrt(low * high);
    if (passes(middle)) high = middle;
    else low = middle;
  }
  return high;
}

function countAbove({ latenciesMs }: Block, limitMs: number): number {
  let [low, high] = [0, latenciesMs.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((latenciesMs[middle] ?? 0) > limitMs) high = middle;
    else low = middle + 1;
  }
  return latenciesMs.length - low;
}
