import { existsSync, mkdtempSync, readFileSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import type { FolderState } from '#protocols/failover/decide-start.js';
import type { DataFolders } from '../state/data-folder.js';

/** Number of the last executed clone request. PostgreSQL ignores the file. */
export const cloneOrderFile = 'clone-order';
/** PostgreSQL starts as a replica if this file exists, and deletes it at a promotion. */
export const standbyFile = 'standby.signal';

export function serverFolder({ dataFolder }: DataFolders, name: string): string {
  return join(dataFolder, name);
}

export function inspectFolder(folder: string): FolderState {
  const orderPath = join(folder, cloneOrderFile);
  return {
    exists: existsSync(folder),
    isStandby: existsSync(join(folder, standbyFile)),
    executedCloneOrder: existsSync(orderPath) ? Number(readFileSync(orderPath, 'utf8')) : 0,
  };
}

/**
 * Moves `folders`, which must all be in the same data folder, into a new subfolder `aside-*` of that data folder.
 * @returns the path of the new subfolder
 */
export function moveAside(folders: readonly string[]): string {
  const aside = mkdtempSync(join(dirname(folders[0] ?? ''), 'aside-'));
  for (const folder of folders) renameSync(folder, join(aside, basename(folder)));
  return aside;
}

/**
 * Before there were replicas, the folder of the only server had the name `postgres`. It now belongs to the
 * first member.
 */
export function adoptFormerFolder(folders: DataFolders, name: string): void {
  const former = join(folders.dataFolder, 'postgres');
  const folder = serverFolder(folders, name);
  if (existsSync(join(former, 'PG_VERSION')) && !existsSync(folder)) renameSync(former, folder);
}
