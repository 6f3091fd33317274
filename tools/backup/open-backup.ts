import { statSync } from 'node:fs';

import { readVersion } from '#bootstrap/shared/folders.mjs';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import type { Backup } from './backup.js';
import { kindOfFile, readBackupFile, readBaseBackup } from './backup-file.js';
import { readBackupFolder } from './machine/backup-folder.js';

/**
 * Checks a backup completely, and changes nothing.
 * @param paths one backup, or the archives of 0.9.0 of a shop with several clusters
 * @throws Failure that says what is wrong with it
 */
export async function openBackup(paths: readonly string[], progress: Progress): Promise<Backup> {
  const all: Backup[] = [];
  for (const path of paths) all.push(await progress.step(`check ${path}`, (report) => read(path, report)));
  const [first] = all;
  if (first !== undefined && all.length === 1) return first;
  const clusters = all.flatMap((backup) => backup.clusters);
  if (first === undefined || clusters.some(({ name }) => name !== undefined))
    throw new Failure('Name one backup. It has all data of its shop.');
  return { name: paths.join(', '), places: first.places, clusters };
}

async function read(path: string, report: (text: string) => void): Promise<Backup> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new Failure(`${path} does not exist.`);
  if (stats.isDirectory()) return readBackupFolder(path);
  if (!stats.isFile())
    throw new Failure(`${path} is no regular file. A backup is read twice, so save it first.`);
  const kind = await kindOfFile(path);
  if (kind === 'gzip') return readBaseBackup(path, stats.size, report);
  if (kind !== 'backup')
    throw new Failure(
      `${path} is ${kind === 'empty' ? 'empty' : 'no file that `tristate backup` has written'}.`,
    );
  const backup = await readBackupFile(path, report);
  // Migrations only go forward.
  if (backup.version.localeCompare(readVersion(), 'en', { numeric: true }) > 0)
    throw new Failure(
      `${path} is from Tristate ${backup.version}, and this is ${readVersion()}. Upgrade first.`,
    );
  return backup;
}
