/** Retries earned by each request. */
export const earnedByRequest = 0.08;
/** Maximum of saved retries: enough for the requests in flight at an instance that crashes. */
export const maxSaved = 20;

/**
 * Limits retries relative to requests (Google, "Site Reliability Engineering", chapter 22; RetryBudget of
 * Finagle). Retries help if one instance fails. If all fail, they only add load. Of 1,000 or more consecutive
 * requests, at most a tenth is retried: up to 20 saved retries, and 0.08 for each request.
 */
export class RetryBudget {
  private saved = 0;

  /** @param share retries earned by each request */
  constructor(private readonly share = earnedByRequest) {}

  /** Records the first attempt of a request. */
  earn(): void {
    this.saved = Math.min(maxSaved, this.saved + this.share);
  }

  /** Whether the budget is empty. */
  get isSpent(): boolean {
    return this.saved < 1;
  }

  /** Whether a retry is allowed. An allowed retry reduces the budget. */
  spend(): boolean {
    if (this.isSpent) return false;
    this.saved -= 1;
    return true;
  }
}
