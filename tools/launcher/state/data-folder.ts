import {
  chownSync,
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { join, resolve } from 'node:path';

import { listPostgres, type PostgresInstallation } from '#bootstrap/install/find-postgres.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';

import { deleteGuarded } from './deletion/guard.js';
import { machineFolder, ownerLink } from './deletion/inspect-folder.js';
import { explainOtherMajor } from './other-major.js';
import {
  dataFolderOf,
  recordDataFolder,
  stateArgument,
  writeJson,
  type StateFolder,
} from './state-folder.js';
import { mayAccess, type SystemUser } from '../system/system-user.js';

export interface DataFolders {
  readonly user: SystemUser | undefined;
  readonly dataFolder: string;
  readonly postgres: PostgresInstallation;
}

/** Ensures that PostgreSQL's user can access the data, and finds the installation that can read them. */
export function prepareDataFolders(state: StateFolder, user: SystemUser | undefined): DataFolders {
  const dataFolder = user === undefined ? dataFolderOf(state) : reachableDataFolder(state, user);
  if (dataFolder === join(machineFolder, state.id)) recordOwner(dataFolder, state);
  mkdirSync(dataFolder, { recursive: true, mode: 0o700 });
  return { user, dataFolder, postgres: choosePostgres(dataFolder, user) };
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
  const recorded = dataFolderOf(state);
  makeFolderFor(user, recorded);
  if (mayAccess(user, recorded, 'w')) return recorded;
  const folder = join(machineFolder, state.id);
  mkdirSync(machineFolder, { recursive: true, mode: 0o755 });
  makeFolderFor(user, folder);
  if (!mayAccess(user, folder, 'w')) throw new Failure(`The user ${user.name} cannot write to ${folder}.`);
  // Written first, so that the data can be found after the state folder was deleted.
  writeJson(join(folder, 'owner.json'), { stateFolder: state.path });
  recordDataFolder(state, folder);
  return folder;
}

/** The state folder may have been moved since the last start. A hard link into it tells a later move from a deletion. */
function recordOwner(folder: string, state: StateFolder): void {
  writeJson(join(folder, 'owner.json'), { stateFolder: state.path });
  rmSync(join(folder, ownerLink), { force: true });
  try {
    linkSync(join(state.path, 'identity.json'), join(folder, ownerLink));
  } catch {
    // The state folder is on another disk.
  }
}

function makeFolderFor(user: SystemUser, folder: string): void {
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o700);
  chownSync(folder, user.uid, user.gid);
}

/** Deletes data in the machine's folder whose state folder has been deleted or belongs to another shop. */
export async function removeOrphanedData(): Promise<void> {
  for (const id of existsSync(machineFolder) ? readdirSync(machineFolder) : [])
    await deleteGuarded({ kind: 'orphaned', folder: join(machineFolder, id) });
}

/**
 * Deletes all data of a stopped shop, without inspecting the contents of its databases.
 * @throws Failure if the state folder points to a data folder that Tristate has not created for this shop
 */
export async function deleteData(state: StateFolder): Promise<void> {
  for (const folder of [dataFolderOf(state), join(state.path, 'data')]) {
    const [reason] = (await deleteGuarded({ kind: 'erased', folder, state })).kept;
    if (reason === undefined) continue;
    throw new Failure(
      `${reason} If nothing else uses that folder, rename it, and try again:\n` +
        `  mv ${shellWord(folder)} ${shellWord(`${resolve(folder)}.kept-${state.id}`)} && npx tristate down${stateArgument(state.path)} --delete-data`,
    );
  }
  if (existsSync(machineFolder) && process.getuid?.() === 0 && readdirSync(machineFolder).length === 0)
    rmdirSync(machineFolder);
}
