/** Time and timers of a process. Simulated processes have virtual time. */
export interface Clock {
  /** For durations: the start is arbitrary. */
  nowMs(): number;
  /** Runs `run` once, after the delay. The returned function cancels it. */
  after(delayMs: number, run: () => void): () => void;
  /** Runs `run` after the events that have arrived already. */
  soon(run: () => void): void;
}

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  after: (delayMs, run) => {
    // A process with nothing else to do may end.
    const timer = setTimeout(run, delayMs).unref();
    return () => clearTimeout(timer);
  },
  soon: (run) => void setImmediate(run),
};

/** For code whose deadlines travel to other processes: its time is in epoch milliseconds. */
export const wallClock: Clock = { ...systemClock, nowMs: () => Date.now() };

/** Resolves after the delay has passed on `clock`, so that a simulated process sleeps in virtual time. */
export function sleep(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.after(delayMs, resolve));
}
