import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';

import { findFaketime } from '#bootstrap/find-faketime.mjs';
import type { Progress } from '#bootstrap/progress.mjs';
import { Failure } from '#client/failure.js';

/** The variables with which a process loads libfaketime. Only its wall clock changes. */
export function faketimeEnvironment(library: string): Record<string, string> {
  return {
    ...(process.platform === 'darwin'
      ? { DYLD_INSERT_LIBRARIES: library, DYLD_FORCE_FLAT_NAMESPACE: '1' }
      : { LD_PRELOAD: library }),
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    // This workaround for a faked monotonic clock would end timed waits early.
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
    NO_FAKE_STAT: '1',
    // The file with the offset is read again at each full second. So all processes of a server jump together.
    FAKETIME_CACHE_DURATION: '0',
    FAKETIME_DISABLE_SHM: '1',
  };
}

/** Versions up to 0.9.10 ignore FAKETIME_DISABLE_SHM, and leave two files behind a process that is killed. */
export function removeSharedMemory(pid: number): void {
  for (const name of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`]) {
    try {
      rmSync(`/dev/shm/${name}`, { force: true });
    } catch {
      // It belongs to another user, whose process had this id before.
    }
  }
}

const trialOffsetMs = 86_400_000;
const trialTimeoutMs = 30_000;

/**
 * Installs libfaketime if it is missing, and tries it on a process of Node.
 *
 * @returns the path of the library
 * @throws Failure that says why no clock can be shifted on this machine
 */
export async function prepareFaketime(progress: Progress): Promise<string> {
  const { clockParts, ensureSystemParts } = await import('#bootstrap/system-parts.mjs');
  await ensureSystemParts(progress, clockParts).catch((error: Error) => {
    throw new Failure(`Clocks cannot be shifted without libfaketime. ${error.message}`);
  });
  const library = findFaketime() ?? '';
  const env = { ...faketimeEnvironment(library), FAKETIME: `+${trialOffsetMs / 1_000}` };
  const trial = promisify(execFile)(process.execPath, ['-p', 'Date.now()'], { env, timeout: trialTimeoutMs });
  const { stdout } = await trial.catch(() => ({ stdout: '' }));
  if (Math.abs(Number(stdout) - Date.now() - trialOffsetMs) < trialTimeoutMs) return library;
  throw new Failure(
    `Clocks cannot be shifted on this machine: ${library} has no effect on ${process.execPath}. ` +
      'A Node that is linked statically, or signed for macOS, does not load it.',
  );
}
