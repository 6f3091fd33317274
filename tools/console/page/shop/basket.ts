import { computed, signal } from '@preact/signals';
import type { Product } from '#contract/inventory/products.js';
import { newTable } from '#input/table.js';
import { parameter, setParameters } from '../shell/address.js';
import { call } from '../shell/api.js';
import { readBasket, writeBasket } from './basket-text.js';

const mugs = { sku: 'MUG-BLU-1', quantity: 2 };
/** The order of other screens, and the basket of an address that names none. */
export const defaultItems = [mugs];

export const products = signal<readonly Product[]>([]);
/** The basket is part of the address, so that each step of a talk has its own. */
export const basket = computed(() =>
  newTable(Object.entries(readBasket(parameter('basket') ?? writeBasket({ [mugs.sku]: mugs.quantity })))),
);

export const totalMinor = computed(() =>
  products.value.reduce((sum, { sku, priceMinor }) => sum + priceMinor * (basket.value[sku] ?? 0), 0),
);

/** Only products that the page shows are ordered. */
export const items = computed(() =>
  products.value.flatMap(({ sku }) => {
    const quantity = basket.value[sku];
    return quantity === undefined ? [] : [{ sku, quantity }];
  }),
);

export function changeQuantity(sku: string, by: number): void {
  setParameters({ basket: writeBasket({ ...basket.value, [sku]: (basket.value[sku] ?? 0) + by }) });
}

let begunLoads = 0;
let shownLoad = 0;

/** A slow response never replaces the response to a later request. */
export async function loadProducts(): Promise<void> {
  const load = (begunLoads += 1);
  const read = await call<Product[]>('GET', '/api/shop/products');
  if (load < shownLoad) return;
  shownLoad = load;
  products.value = read;
}
