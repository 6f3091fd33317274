import { cpus } from 'node:os';

/** What `Admission` needs of the machine. The simulation has its own. */
export interface Machine {
  /** Monotonic. */
  nowMs(): number;
  /** Runs `work` at the end of this turn of the event loop. */
  soon(work: () => void): void;
  /** True if the machine, or the event loop of this process, has had next to no idle time since the previous call. */
  isCpuBusy(): boolean;
}

const maxIdleShare = 0.1;
/** The kernel counts CPU time in steps of 10 ms, so a shorter interval would tell little. */
const minIntervalMs = 100;

export class ThisMachine implements Machine {
  private previous = { atMs: 0, idleMs: 0, totalMs: 0, loop: performance.eventLoopUtilization() };
  private wasBusy = false;

  nowMs(): number {
    return performance.now();
  }

  soon(work: () => void): void {
    setImmediate(work);
  }

  isCpuBusy(): boolean {
    const { previous } = this;
    const atMs = this.nowMs();
    if (atMs - previous.atMs < minIntervalMs) return this.wasBusy;
    const current = { atMs, idleMs: 0, totalMs: 0, loop: performance.eventLoopUtilization() };
    for (const { times } of cpus()) {
      current.idleMs += times.idle;
      current.totalMs += times.idle + times.user + times.nice + times.sys + times.irq;
    }
    this.previous = current;
    // A system that tells no CPU times counts as busy. The event loop also shows the quota of a container.
    this.wasBusy =
      current.idleMs - previous.idleMs <= maxIdleShare * (current.totalMs - previous.totalMs) ||
      performance.eventLoopUtilization(current.loop, previous.loop).utilization >= 1 - maxIdleShare;
    return this.wasBusy;
  }
}
