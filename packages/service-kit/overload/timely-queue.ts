import { Problem } from '#contract/errors/problem.js';
import { CallQueue, usualDuration, type QueuedCall } from '#rpc/call-queue.js';

export interface TimelyQueueOptions {
  readonly maxRunning: number;
  /** Work is accepted if it is expected to end within this time. */
  readonly targetMs: number;
  /** Accepted work is still rejected if it can no longer end within this time, because the machine has slowed down. */
  readonly deadlineMs: number;
  /** Assumed duration of the work, until the first has ended. */
  readonly assumedMs: number;
}

/** Bounds the memory if the work is very quick. */
const maxWaiting = 1_000;

/** Created once, since a rejection must be cheap. */
const overloaded = new Problem('overloaded');

/**
 * A queue for slow work, whose length is limited in time. A fixed length would be too long on a slow machine: callers
 * time out and retry, while the queue still works for their earlier attempts.
 */
export class TimelyQueue {
  private readonly calls: CallQueue;
  /** Running and waiting. */
  private accepted = 0;
  private measuredMs: number | undefined;

  constructor(private readonly options: TimelyQueueOptions) {
    this.calls = new CallQueue(options.maxRunning, maxWaiting);
  }

  /**
   * An idle queue always accepts work, and so learns when the machine is faster again.
   * @throws Problem `overloaded` if work that arrives now would end late
   */
  refuseIfFull(): void {
    const rounds = Math.floor(this.accepted / this.options.maxRunning) + 1;
    if (this.accepted > 0 && rounds * this.usualMs > this.options.targetMs) throw overloaded;
  }

  /**
   * Admits a request that has other work to do before it calls `run`. The request's deadline starts now, so the time of
   * that work, such as a slow query, is deducted from the time that the request may wait in the queue.
   *
   * @returns the signal to pass to `run`. It aborts at the deadline, or when `callerLeft` aborts.
   * @throws Problem `overloaded` if the queue is so long that new work would not finish within `targetMs`
   */
  admit(callerLeft?: AbortSignal): AbortSignal {
    this.refuseIfFull();
    const giveUp = new AbortController();
    setTimeout(() => giveUp.abort(), this.options.deadlineMs).unref();
    if (callerLeft?.aborted === true) giveUp.abort();
    callerLeft?.addEventListener('abort', () => giveUp.abort());
    return giveUp.signal;
  }

  /**
   * @param callerLeft takes waiting work out of the queue
   * @throws Problem `overloaded` if the work has not begun
   */
  async run<T>(work: () => Promise<T>, callerLeft?: AbortSignal): Promise<T> {
    if (callerLeft?.aborted === true) throw overloaded;
    this.refuseIfFull();
    this.accepted += 1;
    try {
      return await new Promise<T>((resolve, reject) => {
        const call: QueuedCall = {
          remainingMs: this.options.deadlineMs,
          usualMs: this.usualMs,
          canReply: true,
          run: () => this.measure(work).then(resolve, reject),
          reject: () => reject(overloaded),
        };
        callerLeft?.addEventListener('abort', () => {
          if (this.calls.remove(call)) reject(overloaded);
        });
        this.calls.add(call);
        this.calls.beginCalls();
      });
    } finally {
      this.accepted -= 1;
    }
  }

  private get usualMs(): number {
    return this.measuredMs ?? this.options.assumedMs;
  }

  private async measure<T>(work: () => Promise<T>): Promise<T> {
    const beganAtMs = performance.now();
    const result = await work();
    const tookMs = performance.now() - beganAtMs;
    this.measuredMs = usualDuration(this.measuredMs ?? tookMs, tookMs);
    return result;
  }
}
