import type { PriceSource } from '#contract/inventory/price-source.js';
import { Problem } from '#contract/errors/problem.js';

interface KnownPrice {
  readonly priceMinor: number;
  readonly atMs: number;
}

interface Refresh {
  readonly skus: readonly string[];
  readonly deadlineAtMs: number;
  readonly done: Promise<unknown>;
}

/** A changed price causes one rejected order. Then it is read again. */
const freshMs = 30_000;
const maxPrices = 10_000;
/** Inventory accepts no more in one call. */
const maxAsked = 100;

/**
 * Caches prices, so that an order needs no call for them. An old price does no harm: the order contains it,
 * and inventory rejects the order if the price has changed. The absence of a product is never cached, because
 * nothing checks it again: an order for a new product would be rejected with `unknown-sku`.
 */
export class PriceList {
  private readonly known = new Map<string, KnownPrice>();
  /** The call in flight that renews expired prices. */
  private refresh: Refresh | undefined;

  constructor(
    private readonly source: PriceSource,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  /**
   * The prices of `skus`; undefined for products that are not sold. `unavailable` if inventory does not
   * respond and a price is not cached.
   */
  async quote(
    skus: readonly string[],
    deadlineAtMs: number,
  ): Promise<ReadonlyMap<string, number | undefined> | 'unavailable'> {
    const { refresh } = this;
    const isRefreshed = (sku: string): boolean => !this.isFresh(sku) && refresh?.skus.includes(sku) === true;
    // Prices expire together, and all concurrent orders would request them at once. The wait must not outlast this
    // order's deadline. If the refresh fails, this order makes its own call.
    if (refresh !== undefined && refresh.deadlineAtMs <= deadlineAtMs && skus.some(isRefreshed))
      await refresh.done.catch(() => undefined);
    // Copy the prices now, because other orders may remove them from the cache during the call.
    const prices = new Map(skus.map((sku) => [sku, this.known.get(sku)?.priceMinor]));
    const stale = skus.filter((sku) => !this.isFresh(sku));
    if (stale.length === 0) return prices;
    try {
      const quoted = await (this.refresh === undefined && stale.some((sku) => this.known.has(sku))
        ? this.startRefresh(this.withAging(stale), deadlineAtMs)
        : this.read(stale, deadlineAtMs));
      for (const sku of stale) prices.set(sku, quoted.get(sku));
    } catch (error) {
      if (!(error instanceof Problem) || error.code !== 'upstream-unavailable') throw error;
      // An old price is still usable.
      if (stale.some((sku) => prices.get(sku) === undefined)) return 'unavailable';
    }
    return prices;
  }

  /** Reads these prices again at their next use, after a rejection for an old price. */
  forget(skus: readonly string[]): void {
    for (const sku of skus) this.known.delete(sku);
  }

  private startRefresh(skus: readonly string[], deadlineAtMs: number): Promise<ReadonlyMap<string, number>> {
    const done = this.read(skus, deadlineAtMs).finally(() => (this.refresh = undefined));
    this.refresh = { skus, deadlineAtMs, done };
    return done;
  }

  /** Adds the prices that expire next. Otherwise each of them would soon need a call of its own. */
  private withAging(skus: readonly string[]): string[] {
    const asked = new Set(skus);
    const agingUntilMs = this.nowMs() - freshMs / 2;
    for (const [sku, { atMs }] of this.known) {
      if (atMs > agingUntilMs || asked.size >= maxAsked) break;
      asked.add(sku);
    }
    return [...asked];
  }

  private isFresh(sku: string): boolean {
    const price = this.known.get(sku);
    return price !== undefined && this.nowMs() - price.atMs < freshMs;
  }

  private async read(asked: readonly string[], deadlineAtMs: number): Promise<ReadonlyMap<string, number>> {
    const quoted = await this.source.quote(asked, deadlineAtMs);
    const atMs = this.nowMs();
    for (const sku of asked) {
      this.known.delete(sku);
      const priceMinor = quoted.get(sku);
      if (priceMinor !== undefined) this.known.set(sku, { priceMinor, atMs });
    }
    // A Map lists its keys in the order of insertion, so the first are the oldest.
    for (const sku of this.known.keys()) {
      if (this.known.size <= maxPrices) break;
      this.known.delete(sku);
    }
    return quoted;
  }
}
