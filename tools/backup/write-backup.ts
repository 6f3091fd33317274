/** Gives a backup its name only when it has been read back, so that a failure or a kill damages no earlier file. */
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readlinkSync,
  lstatSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';

import { readVersion } from '#bootstrap/shared/folders.mjs';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { findProcess } from '#launcher/system/process-table.js';
import type { Backup } from './backup.js';
import { BackupWriter, damagedCode, kindOfFile, readBackupFile, type Manifest } from './backup-file.js';
import type { OrderCounts } from './sql.js';

/** A shop that can be backed up. */
export interface BackupSource {
  readonly facts: Omit<Manifest, 'version' | 'createdAt' | 'archives'>;
  /** Absent for a stopped shop, whose folders a count would change. */
  readonly countOrders?: (() => Promise<OrderCounts>) | undefined;
  /** Adds the archives. @returns for how many ms the orders were paused */
  readonly copy: (writer: BackupWriter, progress: Progress) => Promise<number>;
}

export interface WrittenBackup {
  readonly backup: Backup;
  readonly bytes: number;
  readonly pausedMs: number;
  /** The new name of the backup that had this path before. */
  readonly earlierFile: string | undefined;
}

const endSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** A backup whose name is a link goes to where the link leads, also if no file is there yet. */
function followLinks(path: string): string {
  // `statSync` throws for a loop of links.
  statSync(path, { throwIfNoEntry: false });
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

/** @throws Failure unless a new backup can have this path */
export async function checkTarget(name: string): Promise<void> {
  const path = followLinks(name);
  if (statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new Failure(`The folder ${dirname(path)} does not exist.`);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (path === '-' || path === '' || path.endsWith('/') || stats?.isFile() === false)
    throw new Failure(`"${path}" is not the name of a file. Name a file, such as shop.backup.`);
  if (stats !== undefined && ['gzip', 'other'].includes(await kindOfFile(path)))
    throw new Failure(`${path} exists, and \`tristate backup\` has not written it. Choose another name.`);
}

export async function writeBackup(
  name: string,
  source: BackupSource,
  progress: Progress,
): Promise<WrittenBackup> {
  await checkTarget(name);
  const path = followLinks(name);
  removeLeftOvers(path);
  const unfinished = `${path}.${process.pid}.unfinished`;
  const abandon = (signal: NodeJS.Signals): void => {
    rmSync(unfinished, { force: true });
    process.kill(process.pid, signal);
  };
  for (const signal of endSignals) process.once(signal, abandon);
  try {
    const writer = await BackupWriter.create(unfinished);
    let pausedMs: number;
    try {
      pausedMs = await source.copy(writer, progress);
      await writer.finish({ version: readVersion(), createdAt: new Date().toISOString(), ...source.facts });
    } finally {
      await writer.close();
    }
    const backup = await progress.step('read the file back', (report) =>
      readBackupFile(unfinished, report).catch((error: unknown) => {
        if (!(error instanceof Failure && error.code === damagedCode)) throw error;
        throw new Failure(
          'The new backup was cut off or altered on its way, and is not kept. Run the command again.',
        );
      }),
    );
    const earlierFile = keepEarlier(path);
    renameSync(unfinished, path);
    syncFolder(dirname(path));
    return { backup, bytes: writer.bytes, pausedMs, earlierFile };
  } finally {
    for (const signal of endSignals) process.off(signal, abandon);
    rmSync(unfinished, { force: true });
  }
}

/** Removes the unfinished files of killed backups, and of a killed process with this process's id. */
function removeLeftOvers(path: string): void {
  for (const name of readdirSync(dirname(path))) {
    const [, target, pid] = /^(.+)\.(\d+)\.unfinished$/.exec(name) ?? [];
    if (target === basename(path) && (Number(pid) === process.pid || findProcess(Number(pid)) === undefined))
      rmSync(join(dirname(path), name), { force: true });
  }
}

/** The shop may have lost data since the earlier backup, so that file stays, as in `shop.1.backup`. */
function keepEarlier(path: string): string | undefined {
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) === 0) return undefined;
  const ending = extname(path);
  for (let number = 1; ; number++) {
    const earlier = `${path.slice(0, path.length - ending.length)}.${number}${ending}`;
    if (existsSync(earlier)) continue;
    renameSync(path, earlier);
    return earlier;
  }
}

function syncFolder(path: string): void {
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
