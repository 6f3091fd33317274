import { classify, isWorthRetrying } from '#contract/errors/outcome.js';
import type { Recorder } from '../recorder.js';
import { hedgeReason } from '../retry-policy.js';
import type { ConnectionPool } from '../wire/connection-pool.js';
import type { ResponseHead } from '../wire/response-reader.js';
import type { LossKind, TimedRequest } from '../wire/timed-request.js';
import type { Pacer } from './pacer.js';
import type { Retries } from './retries.js';

/** A request whose first attempt or whose hedge is in flight. */
interface Race {
  readonly timer: NodeJS.Timeout;
  /** Undefined until the hedge is sent. */
  hedgedAtMs?: number;
  /** The result of the attempt that ended first. Undefined while no attempt has ended. */
  firstEnd?: {
    /** True if this result has ended the request, so that the other attempt has lost the race. */
    readonly isFinal: boolean;
    readonly isUnknown: boolean;
    readonly confirmedOrderId: string | undefined;
    readonly notBeforeMs: number;
  };
}

/**
 * Sends a second attempt, called a hedge, if the first attempt of a request is slow (Dean and Barroso, "The Tail at
 * Scale", 2013). The attempt that loses the race is not cancelled, because closing its connection would not stop the
 * shop from executing it.
 */
export class Hedges {
  /** Maps the number of a request to the race between its attempts. */
  private readonly races = new Map<number, Race>();

  constructor(
    private readonly delayMs: number,
    private readonly retries: Pick<Retries, 'spendBudget'>,
    private readonly pool: Pick<ConnectionPool, 'canSendAtOnce' | 'submit'>,
    private readonly recorder: Recorder,
    private readonly pacer: Pick<Pacer, 'now'>,
  ) {}

  /** Starts the timer that sends a hedge after `delayMs`. Retries and the requests of the warm-up are not hedged. */
  sent(attempt: TimedRequest): void {
    if (attempt.dueMs < 0 || attempt.isRetry || attempt.earlier.length > 0) return;
    // Node runs timers before it reads sockets, so after a stall of this process, the response may have arrived but be
    // unread. `setImmediate` lets Node read it first, which avoids a needless hedge.
    const timer = setTimeout(() => setImmediate(() => this.hedge(attempt)), this.delayMs);
    this.races.set(attempt.number, { timer });
  }

  /**
   * Called when an attempt has ended. Returns the request if the caller must record or retry it with this result.
   * Returns undefined if the other attempt has already ended the request, or if its result must be awaited.
   */
  ended(attempt: TimedRequest, end: ResponseHead | LossKind): TimedRequest | undefined {
    const race = this.races.get(attempt.number);
    if (race?.hedgedAtMs === undefined) {
      clearTimeout(race?.timer);
      this.races.delete(attempt.number);
      return attempt;
    }
    const { firstEnd, hedgedAtMs } = race;
    const result = this.judge(attempt, end);
    if (firstEnd === undefined) race.firstEnd = result;
    else this.races.delete(attempt.number);
    if (firstEnd?.isFinal === true) {
      const ids = [firstEnd.confirmedOrderId, result.confirmedOrderId];
      if (!ids.includes(undefined) && ids[0] !== ids[1]) this.recorder.hedged(attempt, 'secondOrders');
      return undefined;
    }
    if (firstEnd === undefined && !result.isFinal) return undefined;
    if (result.isFinal && attempt.earlier.length > 0) this.recorder.hedged(attempt, 'won');
    // If the other attempt is still in flight, its outcome counts as unknown, because the shop may yet execute it.
    const other = { reason: hedgeReason, isUnknown: firstEnd?.isUnknown ?? true, retriedAtMs: hedgedAtMs };
    return { ...attempt, earlier: [other], notBeforeMs: firstEnd?.notBeforeMs };
  }

  private judge(attempt: TimedRequest, end: ResponseHead | LossKind): NonNullable<Race['firstEnd']> {
    const head = typeof end === 'string' ? undefined : end;
    const outcome = this.recorder.outcomeOfAttempt(attempt, typeof end === 'string' ? { loss: end } : end);
    return {
      isFinal: outcome === 'success' || (head !== undefined && !isWorthRetrying(classify(head))),
      isUnknown: outcome === 'timeout',
      confirmedOrderId: outcome === 'success' ? head?.orderId : undefined,
      notBeforeMs: this.pacer.now() + (head?.retryAfterMs ?? 0),
    };
  }

  private hedge(first: TimedRequest): void {
    const race = this.races.get(first.number);
    // A hedge that had to wait for a connection would come too late, and would delay other requests.
    if (race === undefined || !this.pool.canSendAtOnce(first.client) || !this.retries.spendBudget()) return;
    const startMs = (race.hedgedAtMs = this.pacer.now());
    this.recorder.repeated(first, hedgeReason);
    const earlier = [{ reason: hedgeReason, isUnknown: true, retriedAtMs: startMs }];
    this.pool.submit({ ...first, startMs, earlier, sentMs: NaN, isRetry: false });
  }
}
