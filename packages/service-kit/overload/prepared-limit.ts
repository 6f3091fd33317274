/** The number of missed deadlines, without a fast order between them, at which the limit drops. */
const missesToDrop = 8;
const minLimit = 2;
/** Shares of the deadline. A timer may fire slightly early, so a miss begins before the whole deadline. */
const fastShare = 0.25;
const missedShare = 0.95;
/** After this many deadlines without an order, the backlog has ended, and the limit is lifted. */
const restInDeadlines = 2;

/**
 * A further limit for orders under 2PC and 3PC. Such an order keeps its locks after a 202, and its abort costs the
 * database more than a commit. So a few dozen late orders can make all later orders late too, although the usual limit
 * still has room. This limit drops at once when orders keep missing their deadline, and grows with each order in time.
 *
 * Pure: callers pass the time.
 */
export class PreparedLimit {
  private limit = Infinity;
  private inFlight = 0;
  private misses = 0;
  private lastEndedAtMs = -Infinity;

  constructor(private readonly deadlineMs: number) {}

  get isFull(): boolean {
    return this.inFlight >= Math.floor(this.limit);
  }

  enter(nowMs: number): void {
    if (this.inFlight === 0 && nowMs - this.lastEndedAtMs >= restInDeadlines * this.deadlineMs) {
      this.limit = Infinity;
      this.misses = 0;
    }
    this.inFlight += 1;
  }

  /** @param hasFailed true if the order ended with an error, whose speed is no sign of a recovery */
  leave(beganAtMs: number, endedAtMs: number, hasFailed: boolean): void {
    this.inFlight -= 1;
    this.lastEndedAtMs = endedAtMs;
    const share = (endedAtMs - beganAtMs) / this.deadlineMs;
    if (share >= missedShare) {
      this.misses += 1;
      if (this.misses >= missesToDrop) this.limit = minLimit;
    } else if (!hasFailed) {
      if (share < fastShare) this.misses = 0;
      this.limit += share < fastShare ? 1 : 1 / this.limit;
    }
  }
}
