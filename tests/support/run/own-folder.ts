import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const remover = path.join(import.meta.dirname, 'remove/main.js');
const memoryFolder = '/dev/shm';
/** Room for two shops and the builds of all releases. Linux gives the folder half of the memory by default. */
const minFreeBytes = 7 * 2 ** 30;

/**
 * Creates a folder for all files of this run. When this process ends, another one kills the remaining
 * processes of the run, and deletes the folder.
 */
export function makeOwnFolder(): void {
  const folder = mkdtempSync(path.join(chooseParentFolder(), 'tristate-run-'));
  // PostgreSQL may run as another user than the tests.
  chmodSync(folder, 0o755);
  process.env['TMPDIR'] = folder;
  const child = spawn(process.execPath, [remover, folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C in the terminal must not end it before its work is complete.
    detached: true,
  });
  child.unref();
  // The pipe closes with this process, and must not keep it running.
  (child.stdin as unknown as { unref(): void }).unref();
}

/**
 * Prefers a file system in memory. The tests create and delete hundreds of PostgreSQL servers, each with a thousand
 * files, and on a virtual disk that takes seconds for each server. They kill processes but never the machine, so the
 * files survive as they would on a disk. Set TMPDIR to use another folder.
 */
function chooseParentFolder(): string {
  if (process.env['TMPDIR'] || process.platform !== 'linux' || !existsSync(memoryFolder)) return tmpdir();
  const { bavail, bsize } = statfsSync(memoryFolder);
  // The tests build earlier releases in the folder, and run their programs.
  const forbidsPrograms = /^\S+ \/dev\/shm .*noexec/m.test(readFileSync('/proc/mounts', 'utf8'));
  return bavail * bsize >= minFreeBytes && !forbidsPrograms ? memoryFolder : tmpdir();
}
