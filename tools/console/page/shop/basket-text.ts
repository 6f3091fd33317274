/** Quantities by SKU. */
export type Basket = Readonly<Record<string, number>>;

const maxQuantity = 9;

/** Reads `MUG-BLU-1*2 SOLD-OUT`. Entries of another form are left out. */
export function readBasket(text: string): Basket {
  return Object.fromEntries(
    text.split(/[ ,]/).flatMap((entry) => {
      const [, sku, quantity = '1'] = /^([\w-]+)(?:\*([1-9]\d*))?$/.exec(entry) ?? [];
      return sku === undefined ? [] : [[sku, Math.min(maxQuantity, Number(quantity))]];
    }),
  );
}

export function writeBasket(basket: Basket): string {
  return Object.entries(basket)
    .flatMap(([sku, quantity]) => (quantity > 0 ? [`${sku}*${quantity}`] : []))
    .join(' ');
}
