import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { logOffset, readCauseOfEnd } from '#launcher/supervisor/process-log.js';
import { isAlive, signal } from '#launcher/system/process-table.js';
import { answersOk, postgresAnswers, redisAnswers } from '#launcher/system/readiness.js';
import { findLiveRun, type ProcessKind, type RunningProcess } from '#launcher/state/run-record.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import type { RestartTimes } from './lab-host.js';

const stopTimeoutMs = 20_000;
const readyTimeoutMs = 60_000;
/** As at the start of the shop: a service ends if the primary fails during its start, and the next attempt succeeds. */
const maxFailedStarts = 3;

/** After SIGTERM, PostgreSQL would wait for its sessions, and nginx would drop its requests. */
const stopSignals: Partial<Record<ProcessKind, NodeJS.Signals>> = { postgres: 'SIGINT', nginx: 'SIGQUIT' };

/**
 * Asks a process to end. The launcher starts it again.
 * @returns the wait for its successor; undefined if the process does not run
 */
export function restartProcess(state: StateFolder, name: string): (() => Promise<RestartTimes>) | undefined {
  const find = (): RunningProcess | undefined =>
    findLiveRun(state)?.processes.find((process) => process.name === name);
  const process = find();
  if (process === undefined) return undefined;
  const logPath = join(state.logsFolder, `${name}.log`);
  const log = { path: logPath, offset: logOffset(logPath) };
  const startedAtMs = performance.now();
  signal(process, stopSignals[process.kind] ?? 'SIGTERM');
  return async () => {
    const successor = await waitFor(() => pidChanged(find(), process), { timeoutMs: stopTimeoutMs });
    if (successor === undefined) throw new Failure(`${name} did not end within ${stopTimeoutMs / 1_000} s.`);
    const stoppedAtMs = performance.now();
    await waitUntilReady(successor, find, log);
    return { stoppedMs: stoppedAtMs - startedAtMs, readyMs: performance.now() - stoppedAtMs };
  };
}

/** @throws Failure with the cause from the log, if the new processes of a service keep ending, or none becomes ready */
async function waitUntilReady(
  first: RunningProcess,
  find: () => RunningProcess | undefined,
  log: { readonly path: string; readonly offset: number },
): Promise<void> {
  const { name, kind } = first;
  let latest: RunningProcess | undefined = first;
  let failedStarts = 0;
  let cause: string | undefined;
  const check = async (): Promise<'ready' | 'failed' | false> => {
    if (latest !== undefined && !isAlive(latest)) {
      // Read at once, before the next process writes to the same log.
      cause = readCauseOfEnd(log.path, log.offset, kind === 'service') ?? cause;
      latest = undefined;
      if (++failedStarts >= maxFailedStarts && kind === 'service') return 'failed';
    }
    latest ??= [find() ?? []].flat().find(isAlive);
    return (await isReady(first)) && 'ready';
  };
  const outcome = await waitFor(check, { timeoutMs: readyTimeoutMs });
  if (outcome === 'ready') return;
  const what =
    outcome === 'failed'
      ? `ended at its start ${failedStarts} times`
      : `was not ready within ${readyTimeoutMs / 1_000} s`;
  throw new Failure(`${name} ${what}${cause === undefined ? '.' : `:\n  ${cause}`}\nIts log is ${log.path}.`);
}

function isReady({ kind, port }: RunningProcess): Promise<boolean> {
  if (kind === 'postgres') return postgresAnswers(port);
  if (kind === 'redis') return redisAnswers(port);
  return answersOk(port, kind === 'nginx' ? '/healthz' : '/readyz');
}

function pidChanged(now: RunningProcess | undefined, { pid }: RunningProcess): RunningProcess | undefined {
  return now?.pid === pid ? undefined : now;
}
