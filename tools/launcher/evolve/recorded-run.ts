import type { Move } from '#database/evolve/moves.js';
import type { OwnValues } from '../plan/values/own-values.js';
import type { DetachedOptions } from '../supervisor/detach.js';
import type { StageState } from './stage-state.js';

/** The step in progress, with everything that is needed to complete or undo it after a crash. */
export interface RecordedStep {
  readonly to: number;
  readonly moves: readonly Move[];
  /** True once the step has passed its point of no return. From then on, the target databases have the current data. */
  readonly isSwitched: boolean;
  /**
   * True once the switch has begun, so the source databases may already be read-only. If the launcher crashes before
   * nginx routes to the new processes, the shop cannot write until a launcher is started again.
   */
  readonly isSwitching?: boolean;
  /** The databases that the step creates besides its targets, such as the coordinator's. */
  readonly addedDatabases?: readonly string[];
  /**
   * The names of the clusters that had never had replicas before this step, and therefore had no cluster record file.
   * Undoing the step deletes the record and the replicas that the step has added to these clusters.
   */
  readonly grownClusters?: readonly string[];
  /**
   * Maps each cluster to the `max_slot_wal_keep_size` that the user has set. The step lifts this limit while it copies
   * the data, and its clean-up restores the limit.
   */
  readonly slotLimits?: Readonly<Record<string, string>>;
}

export interface RecordedRun {
  /** The stage whose databases have the current data. It advances at the switch of each step. */
  readonly stage: number;
  readonly to: number;
  /**
   * The state of each stage of the run, in order. The states are written once, before the first step. Recovery reads
   * them, and never computes them again.
   */
  readonly states: readonly StageState[];
  /**
   * The chart values that the user has given to `up` and to earlier runs of `evolve`. They are used only to plan a
   * later run. A stage is started from `states`, never from these values.
   */
  readonly earlier: OwnValues;
  /** The chart values that the user has given to this run of `evolve`. */
  readonly ahead?: OwnValues | undefined;
  /** The options with which the `evolve` command restarts the shop if the launcher crashes. */
  readonly restart?: DetachedOptions | undefined;
  readonly step?: RecordedStep | undefined;
}
