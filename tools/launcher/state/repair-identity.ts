import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { Failure } from '#client/failure.js';
import { hasLostOwner, machineFolder, ownerFile, readOwner } from './outside-data.js';
import { readSpareRecord } from './spare-record.js';
import { isSameFile, readIdentity, updateIdentity } from './state-files.js';

/**
 * Writes identity.json again if a state folder has lost it, or cannot read it.
 * @returns true if it has
 */
export function repairIdentity(path: string): boolean {
  if (!existsSync(join(path, 'admin-token')) || !existsSync(join(path, 'secrets'))) return false;
  try {
    if (readIdentity(path) !== undefined) return false;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
  }
  rmSync(join(path, 'identity.json'), { force: true });
  const inside = join(path, 'data');
  const dataFolder = existsSync(inside) && readdirSync(inside).length > 0 ? undefined : findOutsideData(path);
  updateIdentity(path, {
    // Processes that still run are found by their former id.
    id: readSpareRecord(path)?.stateId ?? randomUUID(),
    path: resolve(path),
    ...(dataFolder !== undefined && { dataFolder, starts: readOwner(dataFolder)?.starts ?? 0 }),
  });
  return true;
}

/** Deleted state folders with the same path may have left their data too. The folder at the path has started last. */
function findOutsideData(path: string): string | undefined {
  const startedAtMs = (folder: string): number => statSync(join(folder, ownerFile)).mtimeMs;
  return (existsSync(machineFolder) ? readdirSync(machineFolder) : [])
    .map((name) => join(machineFolder, name))
    .filter((folder) => isSameFile(readOwner(folder)?.stateFolder ?? '', path) && hasLostOwner(folder))
    .sort((one, other) => startedAtMs(one) - startedAtMs(other))
    .at(-1);
}
