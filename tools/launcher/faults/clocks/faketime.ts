import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';

import { findFaketime } from '#bootstrap/install/find-faketime.mjs';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';

type Environment = Readonly<Record<string, string>>;

/** The environment variables that load libfaketime into each kind of process. Only the wall clock is shifted. */
export interface FaketimeEnvironments {
  readonly service: Environment;
  readonly postgres: Environment;
}

function environmentFor(library: string): Environment {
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

/**
 * Extra variables for builds of libfaketime that ignore FAKETIME_FORCE_MONOTONIC_FIX=0, such as the builds for ARM and
 * for Ubuntu 22.04. In these builds every timed wait of a thread returns immediately, so Node busy-waits during a
 * `pause`. With these variables, each timed wait lasts 10 ms, after which Node checks its deadline. They cannot be the
 * default, because in other builds of version 0.9.8 a timed wait would then never end.
 */
const pollingWaits = { FAKETIME_FORCE_MONOTONIC_FIX: '1', FAKETIME_WAIT_MS: '10' };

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
 * If the timed wait in `trialProgram` uses more CPU time than this, Node is busy-waiting and needs `pollingWaits`. A
 * process that really sleeps uses less than a millisecond.
 */
const maxWaitCpuMs = 10;
/** Prints the wall clock, and the CPU time of a timed wait. */
const trialProgram = `
  const cell = new Int32Array(new SharedArrayBuffer(4));
  const before = process.cpuUsage();
  Atomics.wait(cell, 0, 0, 200);
  const { user, system } = process.cpuUsage(before);
  console.log(Date.now() + ' ' + (user + system) / 1000);`;

/**
 * Installs libfaketime if it is missing, and tries it on a process of Node.
 *
 * @throws Failure that says why no clock can be shifted on this machine
 */
export async function prepareFaketime(progress: Progress): Promise<FaketimeEnvironments> {
  const { clockParts, ensureSystemParts } = await import('#bootstrap/install/system-parts.mjs');
  await ensureSystemParts(progress, clockParts).catch((error: Error) => {
    throw new Failure(`Clocks cannot be shifted without libfaketime. ${error.message}`);
  });
  const library = findFaketime() ?? '';
  // PostgreSQL gets the single-threaded build of the library. It has no threads, and it reads the clock in signal
  // handlers, where the multi-threaded build of version 0.9.8 can deadlock.
  const postgres = environmentFor(findFaketime({ forThreads: false }) ?? library);
  return { service: await tryOnNode(library), postgres };
}

/**
 * Tests the library in a Node process, and returns the environment variables with which it works there.
 * @throws Failure if the library does not shift Node's clock
 */
export async function tryOnNode(library: string): Promise<Environment> {
  const environment = environmentFor(library);
  const env = { ...environment, FAKETIME: `+${trialOffsetMs / 1_000}` };
  const trial = promisify(execFile)(process.execPath, ['-e', trialProgram], { env, timeout: trialTimeoutMs });
  const { stdout, stderr } = await trial.catch(
    (error: { stderr?: string; signal?: string; code?: unknown }) => ({
      stdout: '',
      stderr: error.stderr || `Node ended with ${error.signal ?? String(error.code)}.`,
    }),
  );
  const [clockMs = 0, waitCpuMs = 0] = stdout.split(' ').map(Number);
  if (Math.abs(clockMs - Date.now() - trialOffsetMs) < trialTimeoutMs)
    return waitCpuMs > maxWaitCpuMs ? { ...environment, ...pollingWaits } : environment;
  const advice = `The library must be built for the architecture of this Node (${process.arch}), and Node must not be linked statically.`;
  throw new Failure(
    `Clocks cannot be shifted on this machine: ${library} has no effect on ${process.execPath}.\n` +
      `${stderr}\n${advice}`.trim(),
  );
}
