import type { Timer } from '#protocols/consensus/raft/messages.js';

interface Running {
  readonly timeout: NodeJS.Timeout;
  readonly delayMs: number;
  round: number;
}

/** Timers of a member, one of each name. */
export class Timers {
  private readonly running = new Map<Timer, Running>();

  constructor(private readonly expired: (timer: Timer, round: number) => void) {}

  schedule(timer: Timer, round: number, minMs: number, maxMs: number): void {
    const delayMs = minMs + Math.random() * (maxMs - minMs);
    const before = this.running.get(timer);
    // Each message of the leader starts the same timer again.
    if (before?.delayMs === delayMs) {
      before.round = round;
      before.timeout.refresh();
      return;
    }
    clearTimeout(before?.timeout);
    const timeout = setTimeout(() => this.expired(timer, running.round), delayMs);
    const running: Running = { timeout, delayMs, round };
    this.running.set(timer, running);
  }

  close(): void {
    for (const { timeout } of this.running.values()) clearTimeout(timeout);
  }
}
