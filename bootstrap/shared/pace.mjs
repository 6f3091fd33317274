import { spawn } from 'node:child_process';
import { cpus, getPriority } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

const SLICE_MS = 100;
/** The idle CPU time that the machine must have had before the next slice begins. */
const MIN_IDLE_MS = 40;
const POLL_MS = 25;
/** On a machine that is never idle, the child still runs for a sixth of the time. */
const MAX_POLLS = 20;

/** @returns {number} the idle time of all cores since the machine's start, or NaN if the system does not report it */
function readMachineIdleMs() {
  // Background work under `nice` counts as idle time, unless the child is such work itself.
  const niceWeight = getPriority() > 0 ? 0 : 1;
  return cpus().reduce((sum, { times }) => sum + times.idle + niceWeight * times.nice, 0) || Number.NaN;
}

/**
 * Pauses a child and its descendants whenever all cores are busy, so that a shop on the same machine can catch up.
 * `nice` cannot do this, because Linux first divides the CPU time between control groups, and containers have their own.
 *
 * @param {import('node:child_process').ChildProcess} child the leader of a process group
 * @param {() => number} readIdleMs
 * @returns {Promise<void>} resolves after the child has ended
 */
export async function pace(child, readIdleMs = readMachineIdleMs) {
  // Ctrl-C does not reach the child's group, and a paused child would hold its locks forever. The guard's input
  // closes when this process ends, even by kill -9.
  const guard = spawn('/bin/sh', ['-c', `read line; kill -s KILL -- -${child.pid}`], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.once('exit', () => guard.stdin.end());
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  while (isRunning()) {
    const wantedIdleMs = readIdleMs() + MIN_IDLE_MS;
    const isBusy = () => isRunning() && readIdleMs() < wantedIdleMs;
    await delay(SLICE_MS);
    if (!isBusy()) continue;
    signalGroup(child.pid, 'SIGSTOP');
    for (let poll = 0; poll < MAX_POLLS && isBusy(); poll += 1) await delay(POLL_MS);
    signalGroup(child.pid, 'SIGCONT');
  }
}

/** @param {number} leader @param {NodeJS.Signals} signal */
function signalGroup(leader, signal) {
  try {
    process.kill(-leader, signal);
  } catch (error) {
    // The group has just ended. macOS reports EPERM for a group of zombies.
    if (error.code !== 'ESRCH' && error.code !== 'EPERM') throw error;
  }
}
