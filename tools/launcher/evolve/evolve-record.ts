import { closeSync, fsyncSync, openSync, renameSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Move } from '#database/evolve/moves.js';
import type { DetachedOptions } from '../detach.js';
import { dataFolderOf, readJson, type StateFolder } from '../state-folder.js';
import type { OwnValues } from '../values/own-values.js';
import { convertRun, type FormerRun } from './former-records.js';
import type { StageState } from './stage-state.js';

export interface RecordedStep {
  readonly to: number;
  readonly moves: readonly Move[];
  /** The point of no return: from now on, the data is in the targets. */
  readonly isSwitched: boolean;
  /** The sources may be read-only. Until nginx has turned to the new side, only a launcher can let the shop write again. */
  readonly isSwitching?: boolean;
  /** The databases that the step creates besides its targets, such as the coordinator's. */
  readonly addedDatabases?: readonly string[];
  /** The single servers that get their first replicas, and with them a record, by the name of their cluster. */
  readonly grownClusters?: readonly string[];
  /** The user's own `max_slot_wal_keep_size` by cluster, which the copy replaces. */
  readonly slotLimits?: Readonly<Record<string, string>>;
}

export interface RecordedRun {
  /** The stage that has the data. */
  readonly stage: number;
  readonly to: number;
  /** The state of each stage of the run, in order. Written once, before the first step, and never derived again. */
  readonly states: readonly StageState[];
  /**
   * The values that the user has given to `up` and to earlier runs. They are used to plan a further run. A stage is
   * never started from them, but from `states`.
   */
  readonly earlier: OwnValues;
  /** The values that the user has given to this run. */
  readonly ahead?: OwnValues | undefined;
  /** How `evolve` starts the shop again after a crash of its launcher. */
  readonly restart?: DetachedOptions | undefined;
  readonly step?: RecordedStep | undefined;
}

/** The databases in which some stages keep their accounts, products and orders. */
export interface RecordedData {
  /** The stage that has opened them last. */
  readonly stage: number;
  readonly databases: readonly string[];
  /** The options with which `up` opens them, besides --state, quoted for a shell. */
  readonly upOptions: string;
  /** `evolve` has filled them. */
  readonly isEvolved?: boolean | undefined;
  /** The first of the databases to which `evolve` has moved the data. */
  readonly movedTo?: string | undefined;
}

/** The record that `evolve` keeps in the data folder. It writes each change before it acts. */
export interface EvolveRecord {
  /** Present from the beginning of a run until all its traces are removed. */
  readonly run?: RecordedRun | undefined;
  /** Databases whose data has moved. This list is for messages: only the fence in a database allows its deletion. */
  readonly readOnly: readonly string[];
  /** The stage after the latest switch. */
  readonly reachedStage?: number;
  /** The latest one comes first. */
  readonly data?: readonly RecordedData[];
  /**
   * True if a step has suspended automatic promotions in the store of its next stage. The store keeps that setting even
   * if the step is undone, so the next start that uses the store must restore the cluster settings.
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

/** The change survives a power failure when this returns. */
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
