/** A value of the shop that is read again at an interval. It is undefined while there is no response. */
export class RepeatedRead<Value> {
  value: Value | undefined;
  private reading: Promise<void> | undefined;
  private readAtMs = -Infinity;

  constructor(
    private readonly read: () => Promise<Value>,
    private readonly intervalMs: number,
  ) {}

  /** Reads if it is time, or at once. Resolves after the read in progress. */
  async refresh(when: 'at-once' | 'if-due' = 'if-due'): Promise<void> {
    const isDue = when === 'at-once' || performance.now() - this.readAtMs >= this.intervalMs;
    if (isDue && this.reading === undefined) this.reading = this.readAgain();
    await this.reading;
  }

  /** The value that is known now. Reads a new one if it is time. */
  latest(): Value | undefined {
    void this.refresh();
    return this.value;
  }

  private async readAgain(): Promise<void> {
    this.readAtMs = performance.now();
    this.value = await this.read().catch(() => undefined);
    this.reading = undefined;
  }
}
