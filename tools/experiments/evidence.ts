import type { TrialReport } from '#contract/console/experiment.js';
import { definitionOf, type Figure } from './figures/catalogue.js';
import { keyOf } from './figures/figure.js';

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/**
 * The ranges in which the true value of a figure may lie, given one trial. If the trial has no doubts (reasons to
 * distrust it, such as a busy machine), both ranges contain only the measured value, unless that value is only a lower
 * bound.
 */
export interface Evidence {
  /** An expectation gets the verdict `holds` only if every value in this range satisfies it. */
  readonly toHold: Interval;
  /** An expectation gets the verdict `fails` only if no value in this range satisfies it. */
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
  // A busy machine only prolongs an outage, so the limit of a pipeline can hold in spite of it.
  if (figure.figure === 'outage' && trial.command !== undefined)
    return {
      toHold: { low: 0, high: trial.lowerBounds?.includes(key) ? Infinity : value },
      toFail: anyValue,
    };
  const estimate = trial.idleEstimates?.figures[key];
  if (estimate !== undefined)
    return {
      toHold: { low: Math.min(value, estimate.adjusted), high: Math.max(value, estimate.adjusted) },
      toFail: { low: estimate.min, high: estimate.max ?? Infinity },
    };
  // Lost money and lost orders count against the shop even in a doubtful trial. Half-done orders count only if the shop
  // had enough CPU time to finish them.
  const isFact = definitionOf(figure).isDamage && (figure.figure !== 'half-done-orders' || hadTime(trial));
  return { toHold: anyValue, toFail: isFact ? { low: value, high: Infinity } : anyValue };
}

/** True if the shop had enough CPU time to finish its pending work. */
export const hadTime = ({ doubts, idleEstimates }: TrialReport): boolean =>
  idleEstimates?.keptUp === true || doubts.every(({ code }) => code !== 'starved');

/** Combines the evidence of all rounds of a variant. Each resulting range includes the ranges of all rounds. */
export function evidenceOfRounds(figure: Figure, trials: readonly TrialReport[]): Evidence {
  const rounds = trials.map((trial) => evidenceOf(figure, trial));
  const cover = (purpose: keyof Evidence): Interval => ({
    low: Math.min(...rounds.map((round) => round[purpose].low)),
    high: Math.max(...rounds.map((round) => round[purpose].high)),
  });
  return { toHold: cover('toHold'), toFail: cover('toFail') };
}

/**
 * Returns the evidence for the ratio `own / other`, by dividing each of its two intervals. 0 / 0 counts as 1, because
 * the two values are equal.
 */
export function divide(own: Evidence, other: Evidence): Evidence {
  // Round away floating-point errors, so that a ratio that is exactly at an expectation's bound does not exceed it.
  const quotient = (part: number, all: number): number =>
    part === all ? 1 : Number((part / all).toPrecision(12));
  const of = (purpose: keyof Evidence): Interval => {
    const [part, all] = [own[purpose], other[purpose]];
    if (part.low < 0 || all.low < 0) return anyValue;
    return { low: quotient(part.low, all.high), high: quotient(part.high, all.low) };
  };
  return { toHold: of('toHold'), toFail: of('toFail') };
}
