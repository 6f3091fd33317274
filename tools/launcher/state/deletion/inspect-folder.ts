/** Finds the reason to keep a data folder. It changes nothing, and needs no running server. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';

import { assertNever } from '#protocols/assert.js';
import { listProcesses, workingFolder } from '../../system/process-table.js';
import { findStateFolder, isInPlace, readJson, type StateFolder } from '../state-folder.js';

/**
 * Location of PostgreSQL's data if the launcher runs as root, and PostgreSQL's user cannot access the state
 * folder, for example below /root.
 */
export const machineFolder = '/var/lib/tristate';
/**
 * The name of a hard link in each data folder below `machineFolder`. It links to a file in the shop's state folder (the
 * folder that `--state` names), so its link count shows whether the state folder still exists, even after a move.
 */
export const ownerLink = 'owner.link';
/** Ending of a server's folder while it is being created or deleted. No server uses such a folder. */
export const unfinishedEnding = '.unfinished';

/** A data folder, and what the caller believes it to be. */
export type FolderDeletion = { readonly folder: string } & (
  | /** The remains of an interrupted `initdb`, clone or deletion. */
    { readonly kind: 'unfinished' }
  /** The data of a stopped replica or former primary. `original` is the folder of the server that it must be a copy of. */
  | { readonly kind: 'replica'; readonly original: string }
  /** All data of a stopped shop, regardless of its contents: the user has asked to erase it, or the shop was temporary. */
  | { readonly kind: 'erased'; readonly state: StateFolder }
  /** Data in `machineFolder` whose state folder the user has deleted. */
  | { readonly kind: 'orphaned' }
);

/** Returns the reason to keep the folder, or undefined if the folder really is of the `kind` that the caller claims. */
export function inspectDataFolder(deletion: FolderDeletion): string | undefined {
  const { folder } = deletion;
  switch (deletion.kind) {
    case 'unfinished':
      return folder.endsWith(unfinishedEnding) ? undefined : 'it is a complete data folder';
    case 'replica':
      return folder !== deletion.original && isCopyOf(folder, deletion.original)
        ? undefined
        : 'it is not a copy of the current primary';
    case 'erased':
      return isDataOf(folder, deletion.state) ? undefined : 'Tristate has not created it for this shop';
    case 'orphaned':
      return isOrphaned(folder) ? undefined : 'it belongs to another shop';
    default:
      return assertNever(deletion);
  }
}

/**
 * True if the folder is empty, or belongs to the same PostgreSQL cluster as `original`. A primary that has lost its
 * data may have been initialized as a new cluster. Its former replicas then have the only copy, and must be kept.
 */
function isCopyOf(folder: string, original: string): boolean {
  const identifier = readSystemIdentifier(folder);
  if (identifier === undefined) return readdirSync(folder).length === 0;
  return identifier === readSystemIdentifier(original);
}

/**
 * Reads the identifier of a PostgreSQL cluster. `initdb` generates it and writes it at the beginning of the control
 * file, and every clone of the server inherits it.
 */
function readSystemIdentifier(folder: string): string | undefined {
  const path = join(folder, 'global/pg_control');
  return existsSync(path) ? readFileSync(path).toString('hex', 0, 8) : undefined;
}

function isDataOf(folder: string, state: StateFolder): boolean {
  return isInPlace(state) && [join(state.path, 'data'), join(machineFolder, state.id)].includes(folder);
}

function isOrphaned(folder: string): boolean {
  const owner = readJson(join(folder, 'owner.json')) as { stateFolder: string } | undefined;
  // A link count above 1 means that the state folder still exists: it was moved, not deleted.
  const links = statSync(join(folder, ownerLink), { throwIfNoEntry: false })?.nlink ?? 0;
  if (owner === undefined || links > 1 || findStateFolder(owner.stateFolder)?.id === basename(folder))
    return false;
  return !listProcesses().some(({ pid }) => workingFolder(pid)?.startsWith(folder));
}
