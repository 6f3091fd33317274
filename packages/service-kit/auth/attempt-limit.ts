const windowMs = 60_000;
/** Of all keys, since a caller can invent any number of them. An instance hashes fewer passwords than this in a minute. */
const maxRemembered = 10_000;

/**
 * Limits the guesses of a password, code or token: after `maxFailures` failures in a minute, no more are checked. Each key, such as
 * the caller's address, has its own limit, so that one caller cannot lock out the others.
 */
export class AttemptLimit {
  private failures: Array<{ readonly key: string; readonly atMs: number }> = [];

  constructor(
    private readonly nowMs: () => number = Date.now,
    private readonly maxFailures = 10,
  ) {}

  isReached(key: string): boolean {
    return this.waitMs(key) > 0;
  }

  /** Returns the time until the next guess of `key` may be checked; 0 if that is now. */
  waitMs(key: string): number {
    const nowMs = this.nowMs();
    this.failures = this.failures.filter(({ atMs }) => atMs > nowMs - windowMs);
    const oldest = this.failures.filter((one) => one.key === key).at(-this.maxFailures);
    return oldest === undefined ? 0 : oldest.atMs + windowMs - nowMs;
  }

  countFailure(key: string): void {
    if (this.failures.length >= maxRemembered) this.failures.shift();
    this.failures.push({ key, atMs: this.nowMs() });
  }
}
