import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chownSync, chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { listPostgres, type PostgresInstallation } from '#bootstrap/install/find-postgres.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';

import { deleteFolderGuarded } from './deletion/guard.js';
import { unfinishedEnding } from './deletion/inspect-folder.js';
import { explainOtherMajor } from './other-major.js';
import { machineFolder, ownerFile, readOwner, recordOwner } from './outside-data.js';
import { replacementOf } from './replace-data.js';
import { readIdentity, updateIdentity } from './state-files.js';
import {
  dataFolderOf,
  insideDataFolderOf,
  recordDataFolder,
  stateArgument,
  type StateFolder,
} from './state-folder.js';
import { mayAccess, type SystemUser } from '../system/system-user.js';

export interface DataFolders {
  readonly user: SystemUser | undefined;
  readonly dataFolder: string;
  readonly postgres: PostgresInstallation;
}

/**
 * Ensures that PostgreSQL's user can access the data, and finds the installation that can read them.
 * @throws Failure if the state folder has been parted from its data
 */
export function prepareDataFolders(state: StateFolder, user: SystemUser | undefined): DataFolders {
  refuseIncompleteData(state);
  const dataFolder = makeDataFolder(state, user);
  return { user, dataFolder, postgres: choosePostgres(dataFolder, user) };
}

/** @throws Failure if the databases are elsewhere, or if a restore has replaced only a part of them */
export function refuseIncompleteData(state: StateFolder): void {
  const missing = findMissingData(state);
  if (missing !== undefined) throw new Failure(`${missing.problem}\n${missing.advice}\n  ${missing.command}`);
  if (existsSync(replacementOf(state)))
    throw new Failure(`A restore into ${state.path} was interrupted. Run \`npx tristate restore\` again.`);
}

/** Returns the data folder, which PostgreSQL's user can access, and records this state folder as its owner. */
export function makeDataFolder(state: StateFolder, user: SystemUser | undefined): string {
  const dataFolder = user === undefined ? dataFolderOf(state) : reachableDataFolder(state, user);
  mkdirSync(dataFolder, { recursive: true, mode: 0o700 });
  recordStart(state, dataFolder);
  return dataFolder;
}

interface MissingData {
  readonly problem: string;
  /** Ends with the introduction of `command`. */
  readonly advice: string;
  readonly command: string;
}

/** Why the shop would start empty although it has had data; undefined if it has its data. */
export function findMissingData(state: StateFolder): MissingData | undefined {
  const outside = readIdentity(state.path)?.dataFolder;
  const inside = insideDataFolderOf(state);
  if (outside === undefined || dataFolderOf(state) === outside) return undefined;
  if (existsSync(inside) && readdirSync(inside).length > 0) return undefined;
  const owner = readOwner(outside);
  const command = `npx tristate down${stateArgument(state.path)} --delete-data`;
  if (owner === undefined)
    return {
      problem: `The databases of ${state.path} were in ${outside}, which is missing.`,
      advice: `Put that folder back, or put its content into ${inside}. To give up this shop instead:`,
      command,
    };
  return {
    problem: `${state.path} is a copy of a state folder, without the databases. They are in ${outside}, and belong to the original, which last started in ${owner.stateFolder}.`,
    advice: `For a complete copy, run \`backup\` on the original, and \`restore\` here. If the original is gone for good, delete ${join(outside, ownerFile)}, and this folder takes the databases over. To delete only this copy:`,
    command,
  };
}

/** The identity is written first. If its count fell behind the data's count, the folder would look like a copy. */
function recordStart(state: StateFolder, dataFolder: string): void {
  const isOutside = dataFolder !== insideDataFolderOf(state);
  updateIdentity(state.path, {
    dataFolder: isOutside ? dataFolder : undefined,
    path: state.path,
    starts: (readIdentity(state.path)?.starts ?? 0) + 1,
  });
  if (dirname(dataFolder) === machineFolder) recordOwner(dataFolder, state.path);
}

/** Installations that this user may run, the newest first. */
export function listUsablePostgres(user: SystemUser | undefined): PostgresInstallation[] {
  return listPostgres().filter(
    ({ folder }) => user === undefined || mayAccess(user, join(folder, 'bin/postgres'), 'x'),
  );
}

/** A major version of PostgreSQL reads only its own data. New data belongs to the newest version. */
function choosePostgres(dataFolder: string, user: SystemUser | undefined): PostgresInstallation {
  const usable = listUsablePostgres(user);
  const [newest] = usable;
  if (!newest)
    throw new Failure('PostgreSQL is missing. `npx tristate up` installs it, or prints the command for it.');
  const major = majorOfData(dataFolder);
  if (major === undefined) return newest;
  const chosen = usable.find((installed) => installed.major === major);
  if (chosen) return chosen;
  throw new Failure(explainOtherMajor(dataFolder, major, newest.major));
}

export function majorOfData(dataFolder: string): number | undefined {
  const file = readdirSync(dataFolder)
    .map((name) => join(dataFolder, name, 'PG_VERSION'))
    .find((path) => existsSync(path));
  return file === undefined ? undefined : Number(readFileSync(file, 'utf8'));
}

function reachableDataFolder(state: StateFolder, user: SystemUser): string {
  const present = dataFolderOf(state);
  makeFolderFor(user, present);
  if (mayAccess(user, present, 'w')) return present;
  const folder = present === insideDataFolderOf(state) ? moveOutside(state) : present;
  if (!mayAccess(user, folder, 'w')) throw new Failure(`The user ${user.name} cannot write to ${folder}.`);
  return folder;
}

/**
 * Moves the data to a new folder in `machineFolder`. The new folder appears in one step, and `dataFolderOf` returns the
 * inside folder until then, so an interruption loses nothing.
 */
function moveOutside(state: StateFolder): string {
  const inside = insideDataFolderOf(state);
  // The folder with the shop's id is taken if this is a restored backup.
  const folder = join(machineFolder, existsSync(join(machineFolder, state.id)) ? randomUUID() : state.id);
  if (mkdirSync(machineFolder, { recursive: true }) !== undefined) chmodSync(machineFolder, 0o755);
  recordDataFolder(state, folder);
  recordOwner(inside, state.path);
  try {
    renameSync(inside, folder);
  } catch (error) {
    if (errorCode(error) !== 'EXDEV') throw error;
    moveToOtherDisk(inside, folder);
  }
  return folder;
}

function moveToOtherDisk(from: string, to: string): void {
  const [source, target] = [`${from}${unfinishedEnding}`, `${to}${unfinishedEnding}`];
  for (const folder of [source, target]) deleteFolderGuarded({ kind: 'unfinished', folder });
  // Unlike Node's `cpSync`, `cp` keeps the owners of the files.
  execFileSync('cp', ['-a', from, target]);
  renameSync(target, to);
  // The copy must be on the disk before the original is removed.
  execFileSync('sync', ['-f', to]);
  renameSync(from, source);
  deleteFolderGuarded({ kind: 'unfinished', folder: source });
}

function makeFolderFor(user: SystemUser, folder: string): void {
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o700);
  chownSync(folder, user.uid, user.gid);
}

/**
 * Deletes all data of a stopped shop, without inspecting the contents of its databases. An empty `machineFolder` stays,
 * because another shop may be about to move its data there.
 * @throws Failure if the state folder points to a data folder that may not be its own
 */
export function deleteData(state: StateFolder): void {
  for (const folder of [dataFolderOf(state), insideDataFolderOf(state)]) {
    const [reason] = deleteFolderGuarded({ kind: 'erased', folder, state }).kept;
    if (reason === undefined) continue;
    throw new Failure(
      `${reason} If nothing else uses that folder, rename it, and try again:\n` +
        `  mv ${shellWord(folder)} ${shellWord(`${resolve(folder)}.kept-${state.id}`)} && npx tristate down${stateArgument(state.path)} --delete-data`,
    );
  }
}
