/** An idle machine saves its quota of this time for a burst. */
const burstMs = 200;
/** A longer stop would look like a crash to the failure detectors. The debt that remains shortens the next runs. */
export const maxStopMs = 300;
/** Bounds the time that a machine is slowed down after one large burst. */
const maxDebtMs = 5_000;
/** Each check costs the launcher CPU time, so a machine that uses little of its quota is checked less often. */
const checkAfterMs = { min: 10, idle: 100 } as const;

export interface NextStep {
  readonly action: 'run' | 'stop';
  readonly forMs: number;
}

/** A token bucket of CPU time, which fills at the rate of the quota. */
export class CpuCredit {
  private creditMs = 0;

  constructor(private readonly cores: number) {}

  /** @param usedMs CPU time during the `elapsedMs` since the previous call */
  spend(usedMs: number, elapsedMs: number): NextStep {
    const { cores } = this;
    const maxCreditMs = cores * burstMs;
    const creditMs = this.creditMs + cores * elapsedMs - usedMs;
    this.creditMs = Math.max(-cores * maxDebtMs, Math.min(maxCreditMs, creditMs));
    if (this.creditMs < 0) return { action: 'stop', forMs: Math.min(maxStopMs, -this.creditMs / cores) };
    const forMs = this.creditMs === maxCreditMs ? checkAfterMs.idle : this.creditMs;
    return { action: 'run', forMs: Math.max(checkAfterMs.min, Math.min(checkAfterMs.idle, forMs)) };
  }
}

/** The time for which a machine runs after each stop. */
export const minRunMs = checkAfterMs.min;
