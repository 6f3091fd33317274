import type { FigureUnit, TrialReport } from './experiment.js';
import type { Counts } from './pulse.js';

/** When, with which release and on which computer something was measured. */
export interface Origin {
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly version: string;
  readonly machine: { readonly cores: number; readonly memoryMb: number };
}

/** The same pressures at several stages, as `tristate evolution` measures them. The origin describes the measurement of `stages`. */
export interface Evolution extends Origin {
  readonly load: {
    readonly requestsPerSecond: number;
    readonly seconds: number;
    /** Share of each kind of request. */
    readonly percent: Readonly<Record<string, number>> & { readonly order: number };
  };
  /** Under `load`, while an instance dies. */
  readonly stages: readonly StageFigures[];
  readonly matrix: readonly MatrixRow[];
  /** The trials behind the cells. */
  readonly runs: readonly MatrixRun[];
}

/** One figure under one pressure, at every stage. Lower is better. Each row can be recorded separately. */
export interface MatrixRow extends Origin {
  readonly id: string;
  readonly pressure: string;
  readonly measure: string;
  /** False for a row that shows a price. */
  readonly isGain: boolean;
  /** The shipped experiment whose load and timeline the runs have. */
  readonly experiment: string;
  readonly unit: FigureUnit;
  /** A stage withstands the pressure up to this value. Absent for a price without a limit. */
  readonly limit?: number;
  /** Names the default that prevents the `unguarded` values of the cells. */
  readonly note?: string;
  /** In the order of the stages. */
  readonly cells: readonly MatrixCell[];
}

export interface MatrixCell {
  readonly stage: number;
  readonly value: number | null;
  /** The value in a second trial, without the default that protects the shop from this pressure. */
  readonly unguarded?: number | null;
  /** price: a cost without a limit. doubtful: the run did not go as planned. */
  readonly rating: 'good' | 'partly' | 'bad' | 'price' | 'doubtful';
}

export interface MatrixRun extends Omit<TrialReport, 'order'> {
  readonly experiment: string;
  readonly stage: number;
}

export interface StageFigures {
  readonly stage: number;
  /** Requests by outcome. */
  readonly outcomes: Counts;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Instance that was killed, and the time since the start of the load. */
  readonly killed: string;
  readonly killedAtMs: number;
  /** Longest time without a confirmed order after the fault. */
  readonly maxGapMs: number;
  /** Confirmed orders in each tenth of a second. */
  readonly confirmed: readonly number[];
  /** Processes and servers, without the launcher. */
  readonly processes: number;
  readonly memoryMb: number;
  readonly invariants: { readonly ok: boolean; readonly count: number };
  /** False if requests were sent late, for example while an instance was missing: the figures are then less exact. */
  readonly wasOnTime: boolean;
}
