import { wallClock, type Clock } from '../runtime/clock.js';
import type { Log } from '../runtime/observers.js';

/** The request that began an older transaction has ended. */
const abandonedAfterMs = 3_000;
const everyMs = 1_000;
const atOnce = 50;
const deadlineMs = 2_000;

/** A service's records of the transactions that it begins. */
export interface Resumable<Item> {
  /** Records without an outcome, oldest first. Omit those whose protocol does not recover. */
  unfinished(olderThanMs: number, limit: number): Promise<readonly Item[]>;
  /** Requests the transaction again, with `resumed`. `deadlineAtMs`: epoch milliseconds. */
  resume(item: Item, deadlineAtMs: number): Promise<unknown>;
}

/**
 * Finishes transactions whose outcome stayed unknown after a crash, or after the silence of a participant. Several
 * instances may do so at once, since every step is idempotent.
 */
export class ResumeLoop<Item> {
  private cancelNext: (() => void) | undefined;

  constructor(
    private readonly records: Resumable<Item>,
    private readonly logger: Log,
    private readonly clock: Clock = wallClock,
  ) {}

  start(): void {
    this.cancelNext = this.clock.after(everyMs, () => void this.round());
  }

  stop(): void {
    this.cancelNext?.();
    this.cancelNext = undefined;
  }

  private async round(): Promise<void> {
    const { records, clock, logger } = this;
    try {
      const unfinished = await records.unfinished(abandonedAfterMs, atOnce);
      await Promise.all(unfinished.map((item) => records.resume(item, clock.nowMs() + deadlineMs)));
    } catch (error) {
      logger.warn({ err: error }, 'cannot resume unfinished transactions; retrying');
    } finally {
      if (this.cancelNext !== undefined) this.start();
    }
  }
}
