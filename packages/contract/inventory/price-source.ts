/** Source of the prices of an order: the inventory service, in this process or over gRPC. */
export interface PriceSource {
  /**
   * The current prices in minor units. Unknown skus are omitted.
   *
   * @throws Problem `upstream-unavailable` without a response by `deadlineAtMs` (epoch milliseconds).
   */
  quote(skus: readonly string[], deadlineAtMs: number): Promise<ReadonlyMap<string, number>>;
}

/** The price source of a process that contains the inventory service. */
export class LocalPrices {
  private source: PriceSource | undefined;

  offer(source: PriceSource): void {
    this.source = source;
  }

  get(): PriceSource {
    if (this.source === undefined) throw new Error('This process has no inventory inside');
    return this.source;
  }
}
