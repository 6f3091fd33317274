/** How a client repeats a request that got no response, an error of the server, 429 or a pending order. */
export interface RetryPolicy {
  /** The most attempts of one request, including the first. */
  readonly attempts: number;
  /** The pause before the first retry is random, up to this time. The bound doubles with each retry. */
  readonly backoffMs: number;
  /** Retries as a share of the requests, from 0 to 1. Undefined: no limit. */
  readonly budget?: number | undefined;
  /** With `new`, each attempt of an order has an idempotency key of its own, so the shop may charge it again. */
  readonly key: RetryKey;
  /** Whether a client first waits as long as Retry-After says. */
  readonly obeysRetryAfter: boolean;
  /**
   * If the first attempt has no response after this time, a second attempt, the hedge, is sent while the first stays in
   * flight. Like a retry, the hedge counts towards `attempts` and is charged to `budget`. If undefined, no hedges are
   * sent.
   */
  readonly hedgeMs?: number | undefined;
}

/**
 * Repeated attempts are counted by the failure that caused them. A hedge follows no failure, so it is counted under
 * this key.
 */
export const hedgeReason = 'hedge';

/** Returns the reason why a policy could never send its hedge, or undefined if it can. */
export function findHedgeProblem(
  { hedgeMs, attempts }: { readonly hedgeMs?: number | undefined; readonly attempts: number },
  timeoutMs: number,
): string | undefined {
  if (hedgeMs === undefined) return undefined;
  if (attempts < 2) return 'a hedge is a second attempt, so it needs at least 2 attempts';
  return hedgeMs < timeoutMs
    ? undefined
    : `a hedge after ${hedgeMs} ms would never be sent, because the timeout ends the first attempt after ${timeoutMs} ms`;
}

export const retryKeys = ['same', 'new'] as const;
export type RetryKey = (typeof retryKeys)[number];

export const defaultRetry: RetryPolicy = { attempts: 3, backoffMs: 0, key: 'same', obeysRetryAfter: true };

export const retryLimits = {
  maxAttempts: 10,
  /** The backoff stops growing here. A client that Retry-After tells to wait longer gives up. */
  maxPauseMs: 10_000,
} as const;

/**
 * Exponential backoff with full jitter (Brooker, "Exponential Backoff And Jitter", 2015).
 *
 * @param failedAttempts from 1
 * @param random from 0 to below 1
 * @returns undefined if the client gives up
 */
export function pauseBeforeRetryMs(
  { attempts, backoffMs, obeysRetryAfter }: RetryPolicy,
  failedAttempts: number,
  retryAfterMs: number,
  random: number,
): number | undefined {
  const toldMs = obeysRetryAfter ? retryAfterMs : 0;
  if (failedAttempts >= attempts || toldMs > retryLimits.maxPauseMs) return undefined;
  return toldMs + random * Math.min(retryLimits.maxPauseMs, backoffMs * 2 ** (failedAttempts - 1));
}

/** The longest time from the scheduled start of a request to its end. */
export function maxRequestMs(timeoutMs: number, { attempts = 1 }: Partial<RetryPolicy> = {}): number {
  return attempts * timeoutMs + (attempts - 1) * 2 * retryLimits.maxPauseMs;
}
