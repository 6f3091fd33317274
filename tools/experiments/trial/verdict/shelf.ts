import type { Product } from '#client/products.js';
import type { Difference } from '#contract/console/experiment.js';
import type { Order } from '#contract/order/schemas.js';

/** A product as one instance has shown it on one route. */
export type Offer = Product & { readonly servedBy: string; readonly route: string };

/**
 * Other customers can make two readings of the stock disagree. So a route of an instance is wrong only if it has taken part in `count`
 * disagreements, and if these are at least `share` of its comparisons.
 */
const minDisagreements = { count: 5, share: 0.25 } as const;
/** A price can change and change back between two orders. It is unlikely to do so this often without being noticed. */
const minContradictedOrders = 10;
/** If this many prices have changed, someone may be changing the whole catalogue. */
const minChangingProducts = 2;

interface PriceRecord {
  readonly shown: Set<number>;
  readonly charged: Set<number>;
  /** The readings since the last confirmed order of the product. */
  readings: { readonly offer: Offer; readonly atMs: number }[];
}

/**
 * The test shoppers' record of the catalogue. Reads alone cannot tell a changing price from a wrong price, so the
 * confirmed orders decide: a price has changed only if orders have charged two prices that reads have also shown.
 */
export class Shelf {
  private readonly prices = new Map<string, PriceRecord>();
  private readonly contradictions: { orderId: string; offer: Offer; paidMinor: number }[] = [];
  private readonly comparisons = new Map<string, { all: number; disagreements: number }>();

  /** @param former the products before the user's command */
  constructor(private readonly former: readonly Product[]) {}

  /** Records the price of a reading. A reading that may be stale can rightly show the price from before the command. */
  note(offer: Offer, atMs: number, mayBeStale = false): void {
    if (mayBeStale && this.formerPriceOf(offer.sku) === offer.priceMinor) return;
    const record = this.recordOf(offer.sku);
    record.shown.add(offer.priceMinor);
    record.readings.push({ offer, atMs });
  }

  /** Compares a confirmed order with the readings between the previous order of each product and `sentAtMs`. */
  charge({ id, items }: Order, sentAtMs: number): void {
    for (const { sku, priceMinor: paidMinor = 0 } of items) {
      const record = this.recordOf(sku);
      const other = record.readings.find(
        ({ offer, atMs }) => atMs <= sentAtMs && offer.priceMinor !== paidMinor,
      );
      if (other !== undefined && record.charged.size > 0)
        this.contradictions.push({ orderId: id, offer: other.offer, paidMinor });
      record.readings = record.readings.filter(({ atMs }) => atMs > sentAtMs);
      record.charged.add(paidMinor);
    }
  }

  /** The products whose prices are not checked, because they have changed during the probation. */
  get changingSkus(): string[] | 'all' {
    const skus = [...this.prices].flatMap(([sku, { shown, charged }]) =>
      [...charged].filter((price) => shown.has(price)).length > 1 ? sku : [],
    );
    return skus.length >= minChangingProducts ? 'all' : skus;
  }

  /** Returns a difference if reads and orders keep disagreeing on prices that have not changed. */
  findWrongPrice(): Difference | undefined {
    const changing = this.changingSkus;
    if (changing === 'all') return undefined;
    const wrong = this.contradictions.filter(({ offer }) => !changing.includes(offer.sku));
    const last = wrong.at(-1);
    if (last === undefined || new Set(wrong.map(({ orderId }) => orderId)).size < minContradictedOrders)
      return undefined;
    const { route, sku, priceMinor } = last.offer;
    const text = `${sourceOf(last.offer)} showed ${sku} at ${priceMinor}, but order ${last.orderId} charged ${last.paidMinor}`;
    return { route, text };
  }

  /** True if the order service may still remember an older price of this product. */
  hasNewPrice({ sku, priceMinor }: Offer): boolean {
    return this.recordOf(sku).shown.size > 1 || (this.formerPriceOf(sku) ?? priceMinor) !== priceMinor;
  }

  /** Compares two readings of the stock. Returns a description if an instance keeps showing it wrongly. */
  compareStock(before: Offer, bought: number, after: Offer): string | undefined {
    const agrees = after.available <= before.available - bought;
    for (const source of new Set([before, after].map(sourceOf))) {
      const counts = this.comparisons.get(source) ?? { all: 0, disagreements: 0 };
      this.comparisons.set(source, counts);
      counts.all += 1;
      if (agrees) continue;
      counts.disagreements += 1;
      if (counts.disagreements >= Math.max(minDisagreements.count, minDisagreements.share * counts.all))
        return `${describe(before)}, but after a purchase of ${bought}, ${describe(after)}`;
    }
    return undefined;
  }

  private formerPriceOf(sku: string): number | undefined {
    return this.former.find((product) => product.sku === sku)?.priceMinor;
  }

  private recordOf(sku: string): PriceRecord {
    const record = this.prices.get(sku) ?? { shown: new Set(), charged: new Set(), readings: [] };
    this.prices.set(sku, record);
    return record;
  }
}

const sourceOf = ({ route, servedBy }: Offer): string => `${route} of ${servedBy}`;
const describe = (offer: Offer): string => `${sourceOf(offer)} showed ${offer.available} × ${offer.sku}`;
