import { wallClock, type Clock } from '../runtime/clock.js';
import type { Log } from '../runtime/observers.js';

/** The request that began an older transaction has ended. */
const abandonedAfterMs = 3_000;
const pauseMs = 1_000;
/** The loop asks whether it may rest after this many rounds without a record. */
const emptyRoundsBeforeRest = 4;
/** If no transaction is open, none can be abandoned before `abandonedAfterMs`. So this rest delays no transaction. */
const restMs = abandonedAfterMs + pauseMs;
const maxResumedPerRound = 50;
/** The rounds return to the oldest record after this many, since each round lists all records before its own. */
const maxListed = 10_000;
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
 * instances may do so at once, since every step is idempotent. Each round continues behind the records of the previous
 * one, so records that cannot be finished do not hold back later ones.
 */
export class ResumeLoop<Item> {
  private cancelNext: (() => void) | undefined;
  /** Number of the oldest records that the next round skips. */
  private offset = 0;
  private emptyRounds = 0;

  constructor(
    private readonly records: Resumable<Item>,
    private readonly logger: Log,
    private readonly clock: Clock = wallClock,
  ) {}

  start(): void {
    this.planRound(pauseMs);
  }

  stop(): void {
    this.cancelNext?.();
    this.cancelNext = undefined;
  }

  private planRound(afterMs: number): void {
    this.cancelNext = this.clock.after(afterMs, () => void this.round());
  }

  private async round(): Promise<void> {
    const { records, clock, logger } = this;
    let isResting = false;
    try {
      if (this.emptyRounds >= emptyRoundsBeforeRest) {
        isResting = (await records.unfinished(0, 1)).length === 0;
        if (isResting) return;
        this.emptyRounds = 0;
      }
      const resumed = (await this.nextRecords()).map((item) =>
        records.resume(item, clock.nowMs() + deadlineMs),
      );
      this.emptyRounds = resumed.length === 0 ? this.emptyRounds + 1 : 0;
      const failed = (await Promise.allSettled(resumed)).find((result) => result.status === 'rejected');
      if (failed !== undefined) throw failed.reason;
    } catch (error) {
      logger.warn({ err: error }, 'cannot resume unfinished transactions; retrying');
    } finally {
      if (this.cancelNext !== undefined) this.planRound(isResting ? restMs : pauseMs);
    }
  }

  private async nextRecords(): Promise<readonly Item[]> {
    const listed = await this.records.unfinished(abandonedAfterMs, this.offset + maxResumedPerRound);
    const first = listed.length > this.offset ? this.offset : 0;
    const end = first + maxResumedPerRound;
    this.offset = listed.length >= end && end < maxListed ? end : 0;
    return listed.slice(first, end);
  }
}
