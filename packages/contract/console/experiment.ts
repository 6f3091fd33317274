import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Counts } from './pulse.js';

/** The result of `tristate run`. */
export interface ExperimentReport {
  readonly question: string;
  readonly about?: string;
  readonly file: { readonly name: string; readonly text: string };
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly version: string;
  readonly machine: { readonly cores: number; readonly memoryMb: number };
  /** The shop of `--url` or `--kube`. Absent: the experiment started its own shops. */
  readonly target?: string;
  readonly rounds: number;
  readonly variants: readonly VariantReport[];
  readonly figures: readonly FigureReport[];
  readonly expectations: readonly ExpectationReport[];
  readonly verdict: ExperimentVerdict;
}

export type ExperimentVerdict = 'holds' | 'fails' | 'undecided';

export interface VariantReport {
  readonly name: string;
  readonly stage: number;
  /** One for each round. */
  readonly trials: readonly TrialReport[];
}

/** One run of the load and the timeline. */
export interface TrialReport {
  /** By the key of each figure. null: there was nothing to measure, such as a latency without a response. */
  readonly figures: Readonly<Record<string, number | null>>;
  readonly course: Course;
  /** null: the shop did not respond to the check. */
  readonly invariants: {
    readonly ok: boolean;
    readonly count: number;
    readonly broken: readonly string[];
  } | null;
  /** Reasons why the figures may not answer the question. */
  readonly doubts: readonly Doubt[];
  /** An order that a fault has hit. */
  readonly order?: { readonly id: string; readonly events: readonly ProtocolEvent[] };
}

/** The requests of a trial over time, in bins by their scheduled start. */
export interface Course {
  readonly durationMs: number;
  readonly binMs: number;
  readonly outcomes: Readonly<Record<keyof Counts, readonly number[]>>;
  readonly p99Ms: readonly (number | null)[];
  /** Responses of each instance. */
  readonly servedBy: Readonly<Record<string, readonly number[]>>;
  readonly marks: readonly StepMark[];
}

/** A step of the timeline, as it has happened. */
export interface StepMark {
  readonly verb: string;
  /** The step with its roles resolved: `slow inventory-2 by 200ms`. */
  readonly label: string;
  readonly targets: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly acted: boolean;
}

export interface Doubt {
  readonly code: 'starved' | 'never-acted' | 'step-late' | 'load-late' | 'no-response' | 'unmeasured';
  readonly text: string;
}

export type FigureUnit = 'count' | 'percent' | 'ms' | 'per-request' | 'per-second' | 'mb';

/** The values of all rounds. */
export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export interface FigureReport {
  /** The figure with its qualifiers: `share of inventory-2 during 5s-15s`. */
  readonly key: string;
  readonly unit: FigureUnit;
  /** Absent for a figure that only describes. */
  readonly better?: 'lower' | 'higher';
  /** In the order of the variants. null: a round has no value. */
  readonly spreads: readonly (Spread | null)[];
  /** The variant whose worst round beats the best round of every other one. */
  readonly winner: string | null;
}

export interface ExpectationReport {
  readonly text: string;
  readonly line: number;
  readonly variant: string;
  readonly verdict: ExperimentVerdict;
  readonly observed: string;
  /** The rounds that break it, counted from 1, also if they are doubtful. Absent if no single round does. */
  readonly failedRounds?: readonly number[];
}

/** The progress of `tristate run --events`, one JSON object on each line. */
export type ExperimentEvent =
  | { readonly kind: 'notice'; readonly text: string }
  | {
      readonly kind: 'trial';
      /** Counted from 1. */
      readonly number: number;
      readonly of: number;
      readonly variant: string;
      readonly round: number;
    }
  | { readonly kind: 'phase'; readonly phase: TrialPhase; readonly detail: string }
  | { readonly kind: 'report'; readonly report: ExperimentReport }
  | { readonly kind: 'invalid'; readonly problems: readonly FileProblem[] }
  | { readonly kind: 'unfinished'; readonly error: string };

export type TrialPhase = 'start' | 'visitors' | 'load' | 'settle' | 'stop';

export interface FileProblem {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}
