const windowMs = 60_000;
const maxFailures = 10;
/** Of all addresses. Who reaches the console without its proxy can invent any number of them. */
const maxRemembered = 1_000;

/**
 * Limits the guesses of codes and tokens: after ten failures in a minute, no more are checked. Each address has its own
 * limit, so that a visitor cannot lock out the operators.
 */
export class AttemptLimit {
  private failures: Array<{ readonly address: string; readonly atMs: number }> = [];

  constructor(private readonly nowMs: () => number = Date.now) {}

  isReached(address: string): boolean {
    this.failures = this.failures.filter(({ atMs }) => atMs > this.nowMs() - windowMs);
    return this.failures.filter((one) => one.address === address).length >= maxFailures;
  }

  countFailure(address: string): void {
    if (this.failures.length >= maxRemembered) this.failures.shift();
    this.failures.push({ address, atMs: this.nowMs() });
  }
}
