/**
 * Node's timers have a precision of a millisecond. The remaining time passes in short steps, between which
 * responses are processed.
 */
const timerStepMs = 2;
const napMs = 0.2;

/** Milliseconds since the start of the measurement; negative during the warm-up. */
export class Pacer {
  private readonly nobodyWakes = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  private timer: NodeJS.Timeout | undefined;
  private step: NodeJS.Immediate | undefined;

  constructor(private readonly beginMs: number) {}

  now(): number {
    return performance.now() - this.beginMs;
  }

  /** Runs once, at the given time or shortly after. Replaces the previous timer. */
  wakeAt(timeMs: number, wake: () => void): void {
    this.stop();
    const leftMs = timeMs - this.now();
    if (leftMs >= timerStepMs)
      this.timer = setTimeout(() => this.wakeAt(timeMs, wake), Math.floor(leftMs) - 1);
    else this.step = setImmediate(() => this.nap(timeMs, wake));
  }

  stop(): void {
    clearTimeout(this.timer);
    clearImmediate(this.step);
  }

  private nap(timeMs: number, wake: () => void): void {
    const leftMs = timeMs - this.now();
    if (leftMs > 0) Atomics.wait(this.nobodyWakes, 0, 0, Math.min(leftMs, napMs));
    if (this.now() >= timeMs) wake();
    else this.step = setImmediate(() => this.nap(timeMs, wake));
  }
}
