import type { SimulatedProcess } from './simulated-process.js';
import type { World } from './world.js';

/**
 * One life of a process, from a start to the next crash. Shipping code uses the world through it: after a crash
 * it has no effect any more, and during a pause its effects wait.
 */
export class ProcessLife {
  private readonly incarnation: number;

  constructor(
    readonly world: World,
    readonly process: SimulatedProcess,
  ) {
    this.incarnation = process.incarnation;
  }

  get isOver(): boolean {
    return this.process.incarnation !== this.incarnation;
  }

  act(effect: () => void): void {
    if (this.isOver) return;
    if (this.process.pausedUntilMs > this.world.nowMs) this.world.plan(this.process, 0, effect);
    else effect();
  }

  /** Like `act`, for an effect with a result. The promise stays open if the process crashes. */
  ask<Result>(
    effect: (resolve: (result: Result) => void, reject: (error: Error) => void) => void,
  ): Promise<Result> {
    return new Promise((resolve, reject) => this.act(() => effect(resolve, reject)));
  }

  nowMs(): number {
    return this.world.nowMs;
  }

  /** Runs `run` after the events of this moment. */
  soon(run: () => void): void {
    if (!this.isOver) this.world.plan(this.process, 0, run);
  }

  /** A timer of the process. A schedule does not wait for it. */
  after(delayMs: number, run: () => void): () => void {
    return this.isOver ? nothing : this.world.startTimer(this.process, delayMs, run);
  }
}

function nothing(): void {
  // The timer of a crashed process never starts.
}
