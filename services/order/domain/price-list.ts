import type { PriceSource } from '#contract/inventory/price-source.js';
import { Problem } from '#contract/errors/problem.js';

interface KnownPrice {
  /** Undefined: the product does not exist. */
  readonly priceMinor: number | undefined;
  readonly atMs: number;
}

interface Refresh {
  readonly skus: readonly string[];
  readonly deadlineAtMs: number;
  readonly done: Promise<void>;
}

/** A changed price causes one rejected order. Then it is read again. */
const freshMs = 30_000;
/** Shorter, since a missing product may be added. */
const absentFreshMs = 1_000;
const maxPrices = 10_000;
/** Inventory accepts no more in one call. */
const maxAsked = 100;

/**
 * Caches prices, so that an order needs no call for them. An old price does no harm: the order contains it,
 * and inventory rejects the order if the price has changed.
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
    const stale = skus.filter((sku) => !this.isFresh(sku));
    if (stale.length > 0) {
      try {
        if (this.refresh === undefined && stale.some((sku) => this.known.has(sku)))
          await this.startRefresh(this.withAging(stale), deadlineAtMs);
        else await this.read(stale, deadlineAtMs);
      } catch (error) {
        if (!(error instanceof Problem) || error.code !== 'upstream-unavailable') throw error;
        // An old price is still usable. The absence of a product may have changed.
        if (stale.some((sku) => this.known.get(sku)?.priceMinor === undefined)) return 'unavailable';
      }
    }
    return new Map(skus.map((sku) => [sku, this.known.get(sku)?.priceMinor]));
  }

  /** Reads these prices again at their next use, after a rejection for an old price. */
  forget(skus: readonly string[]): void {
    for (const sku of skus) this.known.delete(sku);
  }

  private startRefresh(skus: readonly string[], deadlineAtMs: number): Promise<void> {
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
    if (price === undefined) return false;
    return this.nowMs() - price.atMs < (price.priceMinor === undefined ? absentFreshMs : freshMs);
  }

  private async read(asked: readonly string[], deadlineAtMs: number): Promise<void> {
    const quoted = await this.source.quote(asked, deadlineAtMs);
    const atMs = this.nowMs();
    for (const sku of asked) {
      this.known.delete(sku);
      this.known.set(sku, { priceMinor: quoted.get(sku), atMs });
    }
    // A Map lists its keys in the order of insertion, so the first are the oldest.
    for (const sku of this.known.keys()) {
      if (this.known.size <= maxPrices) break;
      this.known.delete(sku);
    }
  }
}
