import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { LoadResult } from '#load/load-result.js';
import { runLoad, type RunOptions } from '#load/run-load.js';
import type { LabHost } from '../lab-host.js';

/** The time of a load's measurement. It is negative in the warm-up. */
export class LoadClock {
  constructor(
    private readonly beginsAtEpochMs: number,
    readonly durationMs: number,
    private readonly signal: AbortSignal,
  ) {}

  get nowMs(): number {
    return performance.timeOrigin + performance.now() - this.beginsAtEpochMs;
  }

  /** Returns early if the load is stopped. @returns whether it goes on */
  async until(atMs: number): Promise<boolean> {
    const { signal } = this;
    await delay(Math.max(0, atMs - this.nowMs), undefined, { signal }).catch(() => undefined);
    return !signal.aborted;
  }
}

export interface BesideOptions extends Pick<RunOptions, 'onProgress' | 'onMessage'> {
  /** The load ends with the work, or at its planned end if that comes first. */
  readonly endsWithWork?: boolean;
  /** Replaces the load tester of this machine. */
  readonly send?: typeof runLoad | undefined;
}

/** Sends a load, and does work beside it. The work begins with the warm-up, and a failure of either stops both. */
export async function besideLoad<Done>(
  host: Pick<LabHost, 'defer'>,
  plan: LoadPlan,
  work: (clock: LoadClock) => Promise<Done>,
  { endsWithWork = false, send = runLoad, ...options }: BesideOptions = {},
): Promise<{ readonly load: LoadResult; readonly done: Done }> {
  const [stopping, finishing] = [new AbortController(), new AbortController()];
  const { signal } = stopping;
  const stop = (): void => stopping.abort(new Failure('The load was stopped early.'));
  host.defer(stop);
  const { promise: started, resolve: onStart } = Promise.withResolvers<number>();
  const working = started.then(async (beginsAtEpochMs) => {
    const done = await work(new LoadClock(beginsAtEpochMs, plan.durationMs, signal));
    if (endsWithWork) finishing.abort();
    return done;
  });
  try {
    const [load, done] = await Promise.all([
      send(plan, { ...options, signal, finish: finishing.signal, onStart }),
      working,
    ]);
    return { load, done };
  } finally {
    stop();
  }
}
