import type { Product } from '#client/products.js';

/** A product as one instance has shown it. */
export type Offer = Product & { readonly servedBy: string };

/**
 * Other customers and price changes can make two readings of a product disagree. So an instance is wrong only if it has
 * taken part in `count` disagreements, and if these are at least `share` of its comparisons.
 */
const minDisagreements = { count: 5, share: 0.25 } as const;

/** The test shoppers' record of the catalogue. */
export class Shelf {
  /** True once one instance has shown two prices for a product. A price that differs then proves nothing. */
  arePricesChanging = false;
  private readonly prices = new Map<string, number>();
  private readonly comparisons = new Map<string, { all: number; disagreements: number }>();

  /** @param former the products before the user's command */
  constructor(private readonly former: readonly Product[]) {}

  note({ sku, priceMinor, servedBy }: Offer): void {
    const key = `${servedBy} ${sku}`;
    this.arePricesChanging ||= (this.prices.get(key) ?? priceMinor) !== priceMinor;
    this.prices.set(key, priceMinor);
  }

  /** True if the order service may still remember an older price of this product. */
  hasNewPrice({ sku, priceMinor }: Offer): boolean {
    return (
      this.arePricesChanging || this.former.some((one) => one.sku === sku && one.priceMinor !== priceMinor)
    );
  }

  /** Compares a product before and after a purchase. Returns a description if an instance keeps showing it wrongly. */
  compare(before: Offer, bought: number, after: Offer): string | undefined {
    const agrees =
      after.available <= before.available - bought &&
      after.name === before.name &&
      (after.priceMinor === before.priceMinor || this.arePricesChanging);
    for (const instance of new Set([before.servedBy, after.servedBy])) {
      const counts = this.comparisons.get(instance) ?? { all: 0, disagreements: 0 };
      this.comparisons.set(instance, counts);
      counts.all += 1;
      if (agrees) continue;
      counts.disagreements += 1;
      if (counts.disagreements >= Math.max(minDisagreements.count, minDisagreements.share * counts.all))
        return `${describe(before)}, but after a purchase of ${bought}, ${describe(after)}`;
    }
    return undefined;
  }
}

const describe = ({ servedBy, available, name, priceMinor }: Offer): string =>
  `${servedBy} showed ${available} × “${name}” at ${priceMinor}`;
