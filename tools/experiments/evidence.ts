import type { TrialReport } from '#contract/console/experiment.js';
import { definitionOf } from './figures/catalogue.js';
import { keyOf, type Figure } from './figures/figure.js';

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** The bounds that a trial sets on a figure. Without a doubt, both intervals contain only the measured value. */
export interface Evidence {
  /** An expectation holds if it is true for all of these values. */
  readonly toHold: Interval;
  /** An expectation fails if it is false for all of these values. */
  readonly toFail: Interval;
}

const anyValue: Interval = { low: -Infinity, high: Infinity };

export function evidenceOf(figure: Figure, trial: TrialReport): Evidence {
  const key = keyOf(figure);
  const value = trial.figures[key];
  if (typeof value !== 'number') return { toHold: anyValue, toFail: anyValue };
  if (trial.doubts.length === 0) {
    const measured = { low: value, high: trial.lowerBounds?.includes(key) ? Infinity : value };
    return { toHold: measured, toFail: measured };
  }
  const estimate = trial.idleEstimates?.figures[key];
  if (estimate !== undefined)
    return {
      toHold: { low: Math.min(value, estimate.adjusted), high: Math.max(value, estimate.adjusted) },
      toFail: { low: estimate.min, high: estimate.max ?? Infinity },
    };
  // Lost money and lost orders are facts in any trial. Unfinished work is not, on a machine that had no time for it.
  const isFact = definitionOf(figure).isDamage && (figure.figure !== 'half-done-orders' || hadTime(trial));
  return { toHold: anyValue, toFail: isFact ? { low: value, high: Infinity } : anyValue };
}

/** True if the shop had enough CPU time to finish its pending work. */
export const hadTime = ({ doubts, idleEstimates }: TrialReport): boolean =>
  idleEstimates?.keptUp === true || doubts.every(({ code }) => code !== 'starved');

/** Returns the evidence that covers all rounds of a variant. */
export function evidenceOfRounds(figure: Figure, trials: readonly TrialReport[]): Evidence {
  const rounds = trials.map((trial) => evidenceOf(figure, trial));
  const cover = (purpose: keyof Evidence): Interval => ({
    low: Math.min(...rounds.map((round) => round[purpose].low)),
    high: Math.max(...rounds.map((round) => round[purpose].high)),
  });
  return { toHold: cover('toHold'), toFail: cover('toFail') };
}

/** Returns the quotients of all pairs of values. Two zeros are equal, so their quotient is 1. */
export function divide(own: Evidence, other: Evidence): Evidence {
  // Rounding keeps 3.6 / 3 from exceeding a bound of 1.2.
  const quotient = (part: number, all: number): number =>
    part === all ? 1 : Number((part / all).toPrecision(12));
  const of = (purpose: keyof Evidence): Interval => {
    const [part, all] = [own[purpose], other[purpose]];
    if (part.low < 0 || all.low < 0) return anyValue;
    return { low: quotient(part.low, all.high), high: quotient(part.high, all.low) };
  };
  return { toHold: of('toHold'), toFail: of('toFail') };
}
