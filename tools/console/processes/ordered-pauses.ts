import type { ActiveFault } from '#contract/console/live.js';

/** Pauses that this console has ordered from the processes themselves. Nothing can end one earlier. */
export class OrderedPauses {
  private readonly endsAtMs = new Map<string, number>();

  /** @param nowMs monotonic */
  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  add(process: string, forMs: number): void {
    this.endsAtMs.set(process, this.nowMs() + forMs);
  }

  /** A killed process starts again without its pause. */
  remove(process: string): void {
    this.endsAtMs.delete(process);
  }

  /** Another stage has other processes. */
  removeAll(): void {
    this.endsAtMs.clear();
  }

  has(process: string): boolean {
    return (this.endsAtMs.get(process) ?? -Infinity) > this.nowMs();
  }

  list(): ActiveFault[] {
    const nowMs = this.nowMs();
    for (const [process, endsAtMs] of this.endsAtMs) if (endsAtMs <= nowMs) this.endsAtMs.delete(process);
    return [...this.endsAtMs].map(([process, endsAtMs]) => ({
      id: `pause ${process}`,
      what: 'pause',
      verb: 'pause',
      where: process,
      cannotHeal: true,
      leftMs: Math.round(endsAtMs - nowMs),
    }));
  }
}
