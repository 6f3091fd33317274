import { batching } from '#service-kit/config/batching.js';
import type { Clock } from '../runtime/clock.js';

/** If no message of a group finishes for this long, the remaining messages probably wait for row locks. */
const maxStallMs = 10;
/** A large group releases its answers in parts after about this time, so that the coordinator does not time out. */
const maxHoldMs = 100;

interface Group {
  /** The number of messages whose work has not finished. */
  running: number;
  /** Each function releases the answer of one finished message. */
  readonly held: (() => void)[];
  heldSinceMs: number;
  /**
   * True once no message of the group has finished for `maxStallMs`. Later answers are then sent at once, because
   * holding them would keep a contended row locked for longer.
   */
  hasStalled: boolean;
  cancelStallTimer?: () => void;
}

/**
 * Answers messages together if they have arrived together. Each branch of 2PC has a database transaction of its own, so the
 * branches of one incoming batch finish one by one. If each were answered at once, every later step of its order would need
 * its own network message, log write and cache invalidation.
 *
 * Only answers are delayed, never the work. A message that arrives alone is answered at once.
 */
export class AnswerGroups {
  /** The group of the messages that arrive in this turn of the event loop. */
  private arriving: Group | undefined;

  constructor(private readonly clock: Clock) {}

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (!batching.isEnabled) return work();
    const group = (this.arriving ??= this.newGroup());
    group.running += 1;
    try {
      return await work();
    } finally {
      await this.waitForOthers(group);
    }
  }

  private newGroup(): Group {
    this.clock.soon(() => (this.arriving = undefined));
    return { running: 0, held: [], heldSinceMs: 0, hasStalled: false };
  }

  private waitForOthers(group: Group): Promise<void> | void {
    const nowMs = this.clock.nowMs();
    group.running -= 1;
    group.cancelStallTimer?.();
    if (group.held.length === 0) group.heldSinceMs = nowMs;
    if (group.running === 0 || group.hasStalled || nowMs - group.heldSinceMs >= maxHoldMs)
      return release(group);
    // Stop holding the answers if no message finishes in time. A remaining message may be waiting for a row lock of a
    // prepared branch, and that lock is released only after the coordinator has received the branch's held vote.
    group.cancelStallTimer = this.clock.after(maxStallMs, () => {
      group.hasStalled = true;
      release(group);
    });
    return new Promise((resolve) => group.held.push(resolve));
  }
}

function release({ held }: Group): void {
  for (const resolve of held.splice(0)) resolve();
}
