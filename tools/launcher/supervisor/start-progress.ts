// A start that is slow because the machine is busy gets more time than a start that is stuck.
import { readFileSync } from 'node:fs';

import { waitFor } from '#client/wait-for.js';
import { childrenOf, type ProcessId } from '../system/process-table.js';

const defaultPeriodMs = 15_000;
/** Each start gets a minute, and none more than five. */
const minPeriods = 4;
const maxPeriods = 20;
/** A process that waits for a core during this share of a period is starved. */
const minStarvedShare = 0.25;

interface StartWait {
  readonly intervalMs: number;
  /** Called at the end of each period. True if the start has advanced in that period. */
  readonly hasAdvanced: (periodMs: number) => boolean;
  readonly periodMs?: number;
}

/** Polls `check` for a minute, and then as long as the start advances. `outcome` is undefined after the timeout. */
export async function waitForStart<Outcome>(
  check: () => Promise<Outcome | false>,
  { intervalMs, hasAdvanced, periodMs = defaultPeriodMs }: StartWait,
): Promise<{ outcome: Outcome | undefined; waitedMs: number }> {
  for (let periods = 1; ; periods++) {
    const outcome = await waitFor(check, { timeoutMs: periodMs, intervalMs });
    const isOver = outcome !== undefined || (!hasAdvanced(periodMs) && periods >= minPeriods);
    if (isOver || periods === maxPeriods) return { outcome, waitedMs: periods * periodMs };
  }
}

/**
 * A start may depend on any process, such as a session of PostgreSQL. It advances while any process is starved or
 * becomes ready, unless a lock blocks its migration.
 */
export function watchProgress(
  processes: ReadonlyMap<string, { readonly running: ProcessId | undefined; readonly wasReady: boolean }>,
  blockage: { readonly advice: string | undefined },
): StartWait['hasAdvanced'] {
  const starvation = new StarvationWatch();
  let readyBefore = 0;
  return (periodMs) => {
    const all = [...processes.values()];
    const pids = all.flatMap(({ running }) => (running ? [running.pid, ...childrenOf(running.pid)] : []));
    const ready = all.filter(({ wasReady }) => wasReady).length;
    const hasAdvanced = starvation.isAnyStarved(pids, periodMs) || ready > readyBefore;
    readyBefore = ready;
    return hasAdvanced && blockage.advice === undefined;
  };
}

/** Tells whether a process has work to do, and has to wait for a core. Only Linux reports that time. */
export class StarvationWatch {
  private queuedMs = new Map<number, number>();

  constructor(private readonly readMs: (pid: number) => number = readQueuedMs) {}

  /** @param periodMs the time since the previous call */
  isAnyStarved(pids: readonly number[], periodMs: number): boolean {
    const before = this.queuedMs;
    this.queuedMs = new Map(pids.map((pid) => [pid, this.readMs(pid)]));
    return [...this.queuedMs].some(([pid, ms]) => ms - (before.get(pid) ?? 0) >= minStarvedShare * periodMs);
  }
}

/** The second field of schedstat has the nanoseconds that the main thread has spent in a run queue. */
function readQueuedMs(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}
