/**
 * Replaces the data of a stopped shop by the data of a backup. One rename decides the replacement, and all later steps
 * can be repeated. The former data becomes a state folder of its own, which `restore` accepts as a backup.
 */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { deleteFolderGuarded } from './deletion/guard.js';
import { unfinishedEnding } from './deletion/inspect-folder.js';
import { updateIdentity, writeFileDurably } from './state-files.js';
import { dataFolderOf, type StateFolder } from './state-folder.js';

export const evolveFile = 'data/evolve.json';

/** The secrets that belong to the data: the passwords of its roles and seeded users, and the keys of its log-ins. */
const isDataSecret = (name: string): boolean =>
  /^(database-[\w-]+\.password|users\.json|token-key|session-key)$/.test(name);
const isRecord = (name: string): boolean => /^cluster(-[a-z0-9-]+)?\.json$/.test(name);
export const isServerFolder = (name: string): boolean => /(^|-)postgres(-\d+)?$/.test(name);
/** The store has the clusters' records, and the settings to which applied-values.json refers. */
const isOfStore = (name: string): boolean => /^(store-\d|applied-values\.json)$/.test(name);
const isOfData = (name: string): boolean => isServerFolder(name) || isOfStore(name) || name === 'evolve.json';

const list = (folder: string, isWanted: (name: string) => boolean): string[] =>
  existsSync(folder) ? readdirSync(folder).filter(isWanted) : [];

export const listStore = (dataFolder: string): string[] =>
  list(dataFolder, isOfStore).map((name) => join(dataFolder, name));

/** Exists from the decision to replace the data until the replacement is complete. It has the layout of a state folder. */
export const replacementOf = (state: StateFolder): string => join(dataFolderOf(state), 'restoring');

/** Reads the small files that a backup needs beside the databases, by their paths in a state folder. */
export function readDataFiles(state: StateFolder, dataFolder: string): Record<string, string> {
  const paths = [
    ...list(state.secretsFolder, isDataSecret).map((name) => [
      `secrets/${name}`,
      join(state.secretsFolder, name),
    ]),
    ...list(dataFolder, (name) => name === 'evolve.json').map((name) => [evolveFile, join(dataFolder, name)]),
  ];
  return Object.fromEntries(paths.map(([name = '', path = '']) => [name, readFileSync(path, 'utf8')]));
}

/**
 * @param prepared a folder in the data folder, with the servers' folders in `data`, and the clusters' records
 * @param files as from `readDataFiles`
 * @param asideName the folder for the former data, which is not created if the shop has no databases
 */
export function replaceData(
  state: StateFolder,
  prepared: string,
  files: Readonly<Record<string, string>>,
  asideName: string,
): void {
  finishReplacement(state);
  for (const folder of ['secrets', `${asideName}/data`, `${asideName}/secrets`])
    mkdirSync(join(prepared, folder), { recursive: true, mode: 0o700 });
  for (const [path, text] of Object.entries(files))
    // The next start generates a secret again that was emptied.
    if (text.trim() !== '' && (path === evolveFile || isDataSecret(path.replace(/^secrets\//, ''))))
      writeFileDurably(join(prepared, path), text, 0o600);
  execFileSync('sync', ['-f', prepared]);
  renameSync(prepared, replacementOf(state));
  finishReplacement(state);
}

/** Completes a replacement that was decided, also by a process that was killed. Does nothing without one. */
export function finishReplacement(state: StateFolder): void {
  const [dataFolder, replacement] = [dataFolderOf(state), replacementOf(state)];
  if (!existsSync(replacement)) return;
  const [asideName] = list(replacement, (name) => name.startsWith('aside-'));
  if (asideName !== undefined) setAside(state, asideName);
  replaceFiles(join(replacement, 'secrets'), state.secretsFolder, isDataSecret);
  replaceFiles(replacement, state.path, isRecord);
  moveData(join(replacement, 'data'), dataFolder);
  for (const folder of [state.path, dataFolder]) execFileSync('sync', ['-f', folder]);
  removeFolder(replacement);
}

/** Ends by moving its folder out of the replacement, so that a repetition never sets the new data aside. */
function setAside(state: StateFolder, name: string): void {
  const [dataFolder, folder] = [dataFolderOf(state), join(replacementOf(state), name)];
  replaceFiles(state.secretsFolder, join(folder, 'secrets'), isDataSecret);
  replaceFiles(state.path, folder, isRecord);
  updateIdentity(folder, { id: randomUUID() });
  moveData(dataFolder, join(folder, 'data'));
  if (list(join(folder, 'data'), isServerFolder).length === 0) return removeFolder(folder);
  execFileSync('sync', ['-f', folder]);
  renameSync(folder, join(dataFolder, name));
}

/** Copies, because the state folder and the data folder can be on different disks. */
function replaceFiles(from: string, to: string, isWanted: (name: string) => boolean): void {
  for (const name of list(to, isWanted)) rmSync(join(to, name));
  for (const name of list(from, isWanted)) copyFileSync(join(from, name), join(to, name));
}

function moveData(from: string, to: string): void {
  for (const name of list(from, isOfData)) renameSync(join(from, name), join(to, name));
}

function removeFolder(folder: string): void {
  const doomed = `${folder}${unfinishedEnding}`;
  deleteFolderGuarded({ kind: 'unfinished', folder: doomed });
  renameSync(folder, doomed);
  deleteFolderGuarded({ kind: 'unfinished', folder: doomed });
}
