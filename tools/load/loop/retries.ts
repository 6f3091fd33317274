import { RetryBudget } from '#protocols/balancing/retry-budget.js';
import { pauseBeforeRetryMs, type RetryPolicy } from '../retry-policy.js';
import { uniform } from '../schedule/request-mix.js';
import type { FailedAttempt, TimedRequest } from '../wire/timed-request.js';
import type { Pacer } from './pacer.js';

/** The other random choices of a request have lower numbers. */
const firstJitterPurpose = 16;

/** Repeats the failed attempts of one process, whose clients share one budget. */
export class Retries {
  /** Requests between two attempts. */
  waiting = 0;
  private readonly budget: RetryBudget | undefined;

  constructor(
    private readonly policy: RetryPolicy,
    private readonly seed: number,
    private readonly pacer: Pick<Pacer, 'now'>,
    private readonly submit: (request: TimedRequest) => void,
  ) {
    this.budget = policy.budget === undefined ? undefined : new RetryBudget(policy.budget);
  }

  /** The warm-up earns nothing. It repeats no request, so its savings would let the measurement exceed the budget. */
  noteRequest({ dueMs }: Pick<TimedRequest, 'dueMs'>): void {
    if (dueMs >= 0) this.budget?.earn();
  }

  /** Takes one further attempt from the budget. Returns false if the budget is spent. */
  spendBudget(): boolean {
    return this.budget?.spend() ?? true;
  }

  /** @returns false if the request ends with this attempt */
  repeat(request: TimedRequest, failed: Omit<FailedAttempt, 'retriedAtMs'>, retryAfterMs: number): boolean {
    // A shop that is not warm yet must not begin the measurement in a storm.
    if (request.dueMs < 0) return false;
    const count = request.earlier.length + 1;
    const random = uniform(this.seed, request.number, firstJitterPurpose + count);
    const toldMs = Math.max(retryAfterMs, (request.notBeforeMs ?? 0) - this.pacer.now());
    const pauseMs = pauseBeforeRetryMs(this.policy, count, toldMs, random);
    if (pauseMs === undefined || !this.spendBudget()) return false;
    this.waiting += 1;
    setTimeout(() => {
      this.waiting -= 1;
      const startMs = this.pacer.now();
      const earlier = [...request.earlier, { ...failed, retriedAtMs: startMs }];
      this.submit({ ...request, startMs, earlier, sentMs: NaN, isRetry: false });
    }, pauseMs);
    return true;
  }
}
