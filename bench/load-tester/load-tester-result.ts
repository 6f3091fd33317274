import type { Machine } from '../report/machine.js';
import { median } from '#load/median.js';

/** Maximal throughput of each load tester with the same bare server, in turn. */
export interface MaxRateRound {
  readonly wrkPerSecond: number;
  readonly loadPerSecond: number;
}

export interface RateRound {
  /** Share of the scheduled requests that were sent within the run. */
  readonly sentShare: number;
  readonly sendDelayP99Ms: number;
  readonly errors: number;
  /** From the histogram of the load tester. */
  readonly p99Ms: number;
  /** Computed again from the log of every request, sorted, with scheduled times from the rate alone. */
  readonly reckonedP99Ms: number;
}

export interface RateFigures {
  readonly rate: number;
  readonly rounds: readonly RateRound[];
  readonly sentShare: number;
  readonly sendDelayP99Ms: number;
  /**
   * Ratio between the p99 of the load tester and the recomputed one, in the round with the largest
   * difference.
   */
  readonly worstP99Ratio: number;
}

export interface LoadTesterResult {
  readonly machine: Machine;
  readonly seconds: number;
  readonly connections: number;
  readonly highest: { readonly rounds: readonly MaxRateRound[]; readonly ratio: number };
  readonly rates: readonly RateFigures[];
}

export function maxRateRatio(rounds: readonly MaxRateRound[]): number {
  return median(rounds.map(({ wrkPerSecond, loadPerSecond }) => loadPerSecond / wrkPerSecond));
}

export function summarizeRate(rate: number, rounds: readonly RateRound[]): RateFigures {
  const ratios = rounds.map(({ p99Ms, reckonedP99Ms }) => p99Ms / reckonedP99Ms);
  return {
    rate,
    rounds,
    sentShare: median(rounds.map(({ sentShare }) => sentShare)),
    sendDelayP99Ms: median(rounds.map(({ sendDelayP99Ms }) => sendDelayP99Ms)),
    worstP99Ratio: ratios.reduce(
      (worst, ratio) => (Math.abs(ratio - 1) > Math.abs(worst - 1) ? ratio : worst),
      1,
    ),
  };
}
