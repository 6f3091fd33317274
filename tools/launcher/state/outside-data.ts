/**
 * Data that lies outside its state folder. A copy of the state folder points to the same data as the original, so the
 * data records which state folder it belongs to.
 */
import { existsSync, linkSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { isSameFile, readIdentity, readJsonIfAllowed, writeDurableJson } from './state-files.js';

/**
 * Location of PostgreSQL's data if the launcher runs as root, and PostgreSQL's user cannot access the state
 * folder, for example below /root.
 */
export const machineFolder = '/var/lib/tristate';
export const ownerFile = 'owner.json';
/** A hard link to the owner's identity.json. It follows a move within one disk, and a copy does not share it. */
const ownerLink = 'owner.link';

interface Owner {
  /** Path of the state folder at its last start. */
  readonly stateFolder: string;
  /** `Identity.starts` at that time. */
  readonly starts?: number | undefined;
}

/**
 * What a state folder is to the data that it points to.
 * `copy`: another state folder owns the data, or has used it since this folder was copied.
 * `moved`: the owner is nowhere to be found. A move to another disk looks like this, and so does a copy whose original
 * has been moved there. So the folder may open the data, and must not delete it before then.
 */
export type Claim = 'owner' | 'moved' | 'copy';

export function readOwner(dataFolder: string): Owner | undefined {
  return readJsonIfAllowed(join(dataFolder, ownerFile)) as Owner | undefined;
}

export function claimOf(statePath: string, dataFolder: string): Claim {
  const owner = readOwner(dataFolder);
  if (owner === undefined) return 'owner';
  if ((readIdentity(statePath)?.starts ?? 0) < (owner.starts ?? 0)) return 'copy';
  const links = countOwnerLinks(dataFolder);
  if (links > 0 && !isSameFile(join(dataFolder, ownerLink), join(statePath, 'identity.json'))) return 'copy';
  // Several links exist after `cp -al`, and then the path decides.
  if (links === 1 || isSameFile(owner.stateFolder, statePath)) return 'owner';
  return readIdentity(owner.stateFolder)?.dataFolder === dataFolder ? 'copy' : 'moved';
}

/** True if no state folder is known to point to the data: it was deleted, or moved to another disk. */
export function hasLostOwner(dataFolder: string): boolean {
  const owner = readOwner(dataFolder);
  if (owner === undefined || countOwnerLinks(dataFolder) > 0) return false;
  return readIdentity(owner.stateFolder)?.dataFolder !== dataFolder;
}

/** Call it after each change of identity.json, which replaces the linked file. */
export function recordOwner(dataFolder: string, statePath: string): void {
  const owner: Owner = { stateFolder: statePath, starts: readIdentity(statePath)?.starts };
  writeDurableJson(join(dataFolder, ownerFile), owner);
  rmSync(join(dataFolder, ownerLink), { force: true });
  try {
    linkSync(join(statePath, 'identity.json'), join(dataFolder, ownerLink));
  } catch {
    // The state folder is on another disk.
  }
}

/** The number of state folders that share the owner's identity.json. */
function countOwnerLinks(dataFolder: string): number {
  const link = join(dataFolder, ownerLink);
  return existsSync(link) ? statSync(link).nlink - 1 : 0;
}
