import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import type { StateFolder } from './state-folder.js';

/** Copy of run.json in the system's temporary folder. By it, `down` finds a shop whose state folder is gone. */
interface SpareRecord {
  readonly stateId: string;
  readonly record: object;
}

function pathOf(statePath: string): string {
  const hash = createHash('sha256').update(resolve(statePath)).digest('hex').slice(0, 16);
  return join(tmpdir(), `tristate-run-${process.getuid?.()}-${hash}.json`);
}

export function readSpareRecord(statePath: string): SpareRecord | undefined {
  const path = pathOf(statePath);
  try {
    // The folder is shared, and a file of another user must not choose the processes that `down` ends.
    if (lstatSync(path).uid !== process.getuid?.()) return undefined;
    return JSON.parse(readFileSync(path, 'utf8')) as SpareRecord;
  } catch {
    return undefined;
  }
}

export function writeSpareRecord(state: StateFolder, record: object): void {
  const path = pathOf(state.path);
  const temporary = `${path}.${process.pid}`;
  const spare: SpareRecord = { stateId: state.id, record };
  try {
    rmSync(temporary, { force: true });
    writeFileSync(temporary, JSON.stringify(spare), { mode: 0o600, flag: 'wx' });
    renameSync(temporary, path);
  } catch {
    // The shop also runs without the copy.
  }
}

export function removeSpareRecord(state: StateFolder): void {
  if (readSpareRecord(state.path)?.stateId === state.id) rmSync(pathOf(state.path), { force: true });
}
