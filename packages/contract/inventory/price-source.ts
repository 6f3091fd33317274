/** Source of the prices of an order: the inventory service, in this process or over gRPC. */
export interface PriceSource {
  /**
   * The current prices in minor units. Unknown skus are omitted.
   *
   * @throws Problem `upstream-unavailable` without a response by `deadlineAtMs` (epoch milliseconds).
   */
  quote(skus: readonly string[], deadlineAtMs: number): Promise<ReadonlyMap<string, number>>;
}

/** Injection token of the price source, in a process that contains the inventory service. */
export const LOCAL_PRICES = Symbol('LOCAL_PRICES');
