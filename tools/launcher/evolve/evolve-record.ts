import { closeSync, fsyncSync, openSync, renameSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Move } from '#database/evolve/moves.js';
import type { DetachedOptions } from '../supervisor/detach.js';
import { dataFolderOf, readJson, type StateFolder } from '../state/state-folder.js';
import type { OwnValues } from '../plan/values/own-values.js';
import { convertRun, type FormerRun } from './former-records.js';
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

/** A group of databases with accounts, products and orders. Consecutive stages, such as 1 to 7, share a group. */
export interface RecordedData {
  /** The stage that most recently ran on these databases. */
  readonly stage: number;
  readonly databases: readonly string[];
  /** The options with which `up` starts the shop on these databases, quoted for a shell, and without --state. */
  readonly upOptions: string;
  /** True if `evolve` has copied the data of an earlier stage into these databases. */
  readonly isEvolved?: boolean | undefined;
  /** Identifies the group to which `evolve` has moved this data, by the name of that group's first database. */
  readonly movedTo?: string | undefined;
}

/**
 * The content of `evolve.json` in the data folder. `evolve` records each change here before it makes the change, so
 * that the next start can recover from a crash.
 */
export interface EvolveRecord {
  /** The current or interrupted run. It is removed only after the run has been cleaned up completely. */
  readonly run?: RecordedRun | undefined;
  /**
   * The databases whose data has moved to a later stage. This list is only used for messages. To decide whether a
   * database may be deleted, the launcher checks in the database itself that `evolve` has made it read-only.
   */
  readonly readOnly: readonly string[];
  /** The stage to which `evolve` has most recently switched. */
  readonly reachedStage?: number;
  /** The groups of databases in this state folder. The most recently used group comes first. */
  readonly data?: readonly RecordedData[];
  /**
   * True if a step has turned off automatic promotions in the key-value store that the next stage's failover service
   * uses. The store keeps that setting even if the step is undone, so the next start of a stage that uses the store
   * must restore the cluster settings.
   */
  readonly isSuspendedInStore?: boolean | undefined;
}

const pathOf = (state: StateFolder): string => join(dataFolderOf(state), 'evolve.json');

type StoredRecord = Omit<EvolveRecord, 'run'> & { readonly run?: RecordedRun | FormerRun };

export function readEvolveRecord(state: StateFolder): EvolveRecord {
  const { run, ...record } = (readJson(pathOf(state)) as StoredRecord | undefined) ?? { readOnly: [] };
  if (run === undefined) return record;
  return { ...record, run: 'states' in run ? run : convertRun(state, run) };
}

export function stateOf({ states }: Pick<RecordedRun, 'states'>, stage: number): StageState {
  const found = states.find(({ values }) => values.stage.number === stage);
  if (found === undefined) throw new Error(`the run has no state of stage ${stage}`);
  return found;
}

/** Updates `evolve.json` atomically. The change is on disk when this function returns. */
export function updateEvolveRecord(state: StateFolder, change: Partial<EvolveRecord>): void {
  const path = pathOf(state);
  const text = `${JSON.stringify({ ...readEvolveRecord(state), ...change }, null, 2)}\n`;
  flush(`${path}.next`, text);
  renameSync(`${path}.next`, path);
  flush(dirname(path));
}

export function updateRecordedRun(
  state: StateFolder,
  change: Partial<RecordedRun>,
  others: Partial<EvolveRecord> = {},
): void {
  const { run } = readEvolveRecord(state);
  if (run === undefined) throw new Error(`${pathOf(state)} has lost the current run`);
  updateEvolveRecord(state, { ...others, run: { ...run, ...change } });
}

export function updateRecordedStep(state: StateFolder, change: Partial<RecordedStep>): void {
  const step = readEvolveRecord(state).run?.step;
  if (step === undefined) throw new Error(`${pathOf(state)} has lost the current step`);
  updateRecordedRun(state, { step: { ...step, ...change } });
}

function flush(path: string, text?: string): void {
  const file = openSync(path, text === undefined ? 'r' : 'w', 0o600);
  try {
    if (text !== undefined) writeSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
