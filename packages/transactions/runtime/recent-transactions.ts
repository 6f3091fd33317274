/** Remembers a value for each of the latest transactions, and knows which ones it may have forgotten. */
export class RecentTransactions<Value> {
  private readonly values = new Map<string, Value>();
  private maxForgottenGid = '';

  constructor(private readonly maxSize: number) {}

  get(gid: string): Value | undefined {
    return this.values.get(gid);
  }

  set(gid: string, value: Value): void {
    this.values.set(gid, value);
    if (this.values.size <= this.maxSize) return;
    const [oldest = gid] = this.values.keys();
    this.values.delete(oldest);
    if (oldest > this.maxForgottenGid) this.maxForgottenGid = oldest;
  }

  /** Never false for a forgotten transaction. Rarely true for a new one, since gids grow with time. */
  mayHaveForgotten(gid: string): boolean {
    return gid <= this.maxForgottenGid;
  }
}
