import { cpus } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** By then the code cache is saved, and the other processes of the shop no longer need the cores for their start. */
const delayMs = 3_000;

/** Each attempt measures the CPU usage for one to four times this long. */
const minSampleMs = 500;
const maxAttempts = 60;
/** Share of one core above which a process counts as working. */
const maxOwnShare = 0.1;

/** With these flags, a collection also drops the bytecode of all functions, and returns half-empty pages. */
const flags = ['expose-gc', 'stress-flush-code', 'compact-on-every-full-gc'];

/** CPU time since some fixed moment, in milliseconds. */
interface CpuTimes {
  readonly ofProcess: number;
  /** `busy` and `idle` are sums over all cores of the machine. */
  readonly busy: number;
  readonly idle: number;
}

/**
 * Collects what only the start has needed: about 7 MiB, which an idle process would keep. V8 compiles a function again
 * when it is next called.
 *
 * The collection blocks the event loop for about 200 ms of CPU time. If all processes of a shop collect at once, or on a
 * busy machine, that takes seconds: requests time out, and the process misses the renewals of the primary's lease. So
 * each process waits until the CPU usage is low, and skips the collection if that does not happen.
 */
export function returnMemorySoon(readCpu = readCpuTimes, collect = collectAll): void {
  const attempt = (attemptsLeft: number): void => {
    const before = readCpu();
    // The random duration keeps the processes of a shop from collecting at the same time: a process that is still
    // measuring sees the collection of another process as load, and waits.
    const sampleMs = minSampleMs * (1 + 3 * Math.random());
    setTimeout(() => {
      if (wasQuiet(before, readCpu(), sampleMs)) collect();
      else if (attemptsLeft > 1) attempt(attemptsLeft - 1);
    }, sampleMs).unref();
  };
  setTimeout(() => attempt(maxAttempts), delayMs).unref();
}

function wasQuiet(before: CpuTimes, after: CpuTimes, sampleMs: number): boolean {
  const isProcessIdle = after.ofProcess - before.ofProcess < maxOwnShare * sampleMs;
  return isProcessIdle && after.idle - before.idle > after.busy - before.busy;
}

function readCpuTimes(): CpuTimes {
  const { user, system } = process.cpuUsage();
  const cores = cpus().map(({ times }) => times);
  return {
    ofProcess: (user + system) / 1_000,
    busy: cores.reduce((sum, times) => sum + times.user + times.nice + times.sys, 0),
    idle: cores.reduce((sum, times) => sum + times.idle, 0),
  };
}

function collectAll(): void {
  for (const flag of flags) setFlagsFromString(`--${flag}`);
  const collect = runInNewContext('gc') as () => void;
  collect();
  // The first collection has left memory pages partly empty. The second collection compacts these pages.
  collect();
  for (const flag of flags) setFlagsFromString(`--no-${flag}`);
}
