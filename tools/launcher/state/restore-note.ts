/** The record of a restore, from before its first change until it has told the operator the way back. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';

import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { replacementOf } from './replace-data.js';
import { isRestoreRunning } from './shop-lock.js';
import { readJson, writeDurableJson } from './state-files.js';
import { dataFolderOf, stateArgument, type StateFolder } from './state-folder.js';

const setName = z.string().regex(/^aside-[\w-]+$/);

export const restoreNoteSchema = z.object({
  /** The arguments that repeat the command. */
  sources: z.array(z.string()),
  /** Identifies the content of the backup. Absent if it has no checksum. */
  backupId: z.string().optional(),
  /** The orders of the backup, by database. */
  orders: z.record(z.string(), z.int()),
  /** The set that takes the data which this attempt replaces. It does not exist if the shop had no data. */
  aside: setName,
  /** The sets of earlier attempts that were interrupted after they had replaced the data, oldest first. */
  earlier: z.array(setName),
  /** `moved`: the former data is in its set, and the backup's data is not in place yet. */
  phase: z.enum(['announced', 'moved', 'installed']),
  /** True once `up` has told the operator of the interruption. */
  isReported: z.boolean().optional(),
});
export type RestoreNote = z.infer<typeof restoreNoteSchema>;

const pathOf = (state: StateFolder): string => join(dataFolderOf(state), 'restore-note.json');

/**
 * Returns the note that takes the place of a damaged note, or undefined without a set. A restore counts its sets at its end,
 * so the last sets without a count are those of the interrupted restore. If `aside` has counted them, the latest set remains.
 * @param sets the sets of all restores, oldest first
 */
export function noteOfSets(sets: readonly { name: string; isCounted: boolean }[]): RestoreNote | undefined {
  const names = sets.map(({ name }) => name);
  const aside = names.pop();
  if (aside === undefined) return undefined;
  const earlier = names.slice(sets.findLastIndex(({ isCounted }) => isCounted) + 1);
  return { sources: ['a backup'], orders: {}, aside, earlier, phase: 'installed' };
}

/** In a set, once its orders have been counted. */
export const countsFile = 'orders.json';

function rebuildNote(state: StateFolder): RestoreNote | undefined {
  const folder = dataFolderOf(state);
  const names = readdirSync(folder).filter((name) => /^aside-[\d-]+$/.test(name));
  return noteOfSets(
    names.sort().map((name) => ({ name, isCounted: existsSync(join(folder, name, countsFile)) })),
  );
}

/** The folders tell the phase, because a kill can fall between a rename and the next note. */
export function readRestoreNote(state: StateFolder): RestoreNote | undefined {
  const note = restoreNoteSchema.safeParse(readJson(pathOf(state))).data;
  if (note === undefined && existsSync(pathOf(state))) return rebuildNote(state);
  if (note?.phase !== 'announced') return note;
  if (existsSync(replacementOf(state))) return { ...note, phase: 'moved' };
  return existsSync(join(dataFolderOf(state), note.aside)) ? { ...note, phase: 'installed' } : note;
}

export function writeRestoreNote(state: StateFolder, note: RestoreNote | undefined): void {
  if (note === undefined) rmSync(pathOf(state), { force: true });
  else writeDurableJson(pathOf(state), note);
}

/** @param commandOf returns the command `restore` with these arguments */
export function explainInterruption(
  { sources, aside, earlier, phase }: RestoreNote,
  commandOf: (words: readonly string[]) => string,
): string {
  const wayBack = `To return to the data from before it:\n  ${commandOf([earlier[0] ?? aside])}`;
  return phase === 'installed'
    ? `A restore was interrupted after it had put the data of ${sources.join(', ')} in place. ${wayBack}`
    : `A restore was interrupted. To finish it:\n  ${commandOf(sources)}\n${wayBack}`;
}

/** Returns what the operator must know about an interrupted restore, or undefined. */
export function describeInterruptedRestore(state: StateFolder): string | undefined {
  const note = readRestoreNote(state);
  if (note === undefined || note.isReported === true || isRestoreRunning(state)) return undefined;
  const exists = (name: string): boolean => existsSync(join(dataFolderOf(state), name));
  const earlier = note.earlier.filter(exists);
  if (note.phase === 'installed' && !exists(earlier[0] ?? note.aside)) return undefined;
  return explainInterruption(
    { ...note, earlier },
    (words) => `npx tristate restore${stateArgument(state.path)} ${words.map(shellWord).join(' ')}`,
  );
}

/** @throws Failure while the operator has yet to choose between the former data and the backup's data */
export function refuseUnfinishedRestore(state: StateFolder): void {
  const note = readRestoreNote(state);
  if (note === undefined || note.phase === 'installed') return;
  throw new Failure(
    describeInterruptedRestore(state) ?? `A restore into ${state.path} runs. Wait for its end.`,
  );
}

/** Reports a restore that was interrupted with its data in place. Only the first start after the interruption does. */
export function reportInterruptedRestore(state: StateFolder, onLine: (text: string) => void): void {
  const [text, note] = [describeInterruptedRestore(state), readRestoreNote(state)];
  if (text === undefined || note === undefined) return;
  onLine(`! ${text}`);
  writeRestoreNote(state, { ...note, isReported: true });
}
