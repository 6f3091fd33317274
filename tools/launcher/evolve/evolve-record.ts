import { closeSync, fsyncSync, openSync, renameSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Move } from '#database/evolve/moves.js';
import type { DetachedOptions } from '../detach.js';
import { dataFolderOf, readJson, type StateFolder } from '../state-folder.js';

export interface RecordedStep {
  readonly to: number;
  readonly moves: readonly Move[];
  /** The point of no return: from now on, the data is in the targets. */
  readonly isSwitched: boolean;
}

export interface RecordedRun {
  /** The stage that has the data. */
  readonly stage: number;
  readonly to: number;
  /** Automatic promotions were on, and are suspended during the run. */
  readonly resumesFailover: boolean;
  /** How `evolve` starts the shop again after a crash of its launcher. */
  readonly restart?: DetachedOptions | undefined;
  readonly step?: RecordedStep | undefined;
}

/** The record that `evolve` keeps in the data folder. It writes each change before it acts. */
export interface EvolveRecord {
  /** Present from the beginning of a run until all its traces are removed. */
  readonly run?: RecordedRun | undefined;
  /** Databases whose data has moved. */
  readonly readOnly: readonly string[];
  /** The stage after the latest switch. */
  readonly reachedStage?: number;
}

const pathOf = (state: StateFolder): string => join(dataFolderOf(state), 'evolve.json');

export function readEvolveRecord(state: StateFolder): EvolveRecord {
  return (readJson(pathOf(state)) as EvolveRecord | undefined) ?? { readOnly: [] };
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

function flush(path: string, text?: string): void {
  const file = openSync(path, text === undefined ? 'r' : 'w', 0o600);
  try {
    if (text !== undefined) writeSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
