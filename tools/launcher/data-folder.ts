import {
  chownSync,
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';

import { listPostgres, type PostgresInstallation } from '#bootstrap/find-postgres.mjs';
import { Failure } from '#client/failure.js';

import { explainOtherMajor } from './other-major.js';
import { listProcesses, workingFolder } from './process-table.js';
import {
  dataFolderOf,
  findStateFolder,
  readJson,
  recordDataFolder,
  writeJson,
  type StateFolder,
} from './state-folder.js';
import { mayAccess, type SystemUser } from './system-user.js';

/**
 * Location of PostgreSQL's data if the launcher runs as root, and PostgreSQL's user cannot access the state
 * folder, for example below /root.
 */
const machineFolder = '/var/lib/tristate';
const ownerLink = 'owner.link';

export interface DataFolders {
  readonly user: SystemUser | undefined;
  readonly dataFolder: string;
  readonly postgres: PostgresInstallation;
}

/** Ensures that PostgreSQL's user can access the data, and finds the installation that can read them. */
export function prepareDataFolders(state: StateFolder, user: SystemUser | undefined): DataFolders {
  const dataFolder = user === undefined ? dataFolderOf(state) : reachableDataFolder(state, user);
  if (dataFolder === join(machineFolder, state.id)) recordOwner(dataFolder, state);
  if (user !== undefined) removeOrphanedData();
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
function removeOrphanedData(): void {
  for (const { folder, id, stateFolder } of listMachineData()) {
    const links = statSync(join(folder, ownerLink), { throwIfNoEntry: false })?.nlink ?? 0;
    if (links > 1) continue;
    const inUse = listProcesses().some(({ pid }) => workingFolder(pid)?.startsWith(folder));
    if (!inUse && findStateFolder(stateFolder)?.id !== id) rmSync(folder, { recursive: true, force: true });
  }
}

function listMachineData(): Array<{ folder: string; id: string; stateFolder: string }> {
  if (!existsSync(machineFolder)) return [];
  return readdirSync(machineFolder).flatMap((id) => {
    const folder = join(machineFolder, id);
    const owner = readJson(join(folder, 'owner.json')) as { stateFolder: string } | undefined;
    return owner ? [{ folder, id, stateFolder: owner.stateFolder }] : [];
  });
}

/** Deletes the shop's data. */
export function deleteData(state: StateFolder): void {
  rmSync(dataFolderOf(state), { recursive: true, force: true });
  if (existsSync(machineFolder) && process.getuid?.() === 0 && listMachineData().length === 0) {
    rmSync(machineFolder, { recursive: true, force: true });
  }
}
