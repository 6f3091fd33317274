import { productPageSchema, type Product } from '#contract/inventory/products.js';
import { Failure } from './failure.js';
import { describeLastAnswer, type FrontDoorClient } from './front-door-client.js';
import { callUntilAnswered } from './retry.js';

export type { Product };

/** The largest page that the shop returns. */
const pageSize = 100;
const pageTimeoutMs = 45_000;
/** More than a run of a lab or benchmark sells of one product. */
const plentyAvailable = 100_000;

/** The products of the catalogue. @param maxPages of 100 products each */
export async function listProducts(frontDoor: FrontDoorClient, maxPages = Infinity): Promise<Product[]> {
  const products: Product[] = [];
  for (let page = 1; page <= maxPages; page++) {
    const call = { method: 'GET', path: `/api/products?page=${page}&pageSize=${pageSize}` } as const;
    const deadlineMs = performance.now() + pageTimeoutMs;
    const { answer } = await callUntilAnswered(() => frontDoor.call(call), deadlineMs);
    if (answer.kind === 'unknown' || answer.status >= 300)
      throw new Failure(`The products could not be listed: ${describeLastAnswer(answer)}`, { answer });
    const { items } = productPageSchema.parse(answer.body);
    products.push(...items);
    if (items.length < pageSize) break;
  }
  if (products.length === 0) throw new Failure('The shop has no products.');
  return products;
}

/** Products that can be ordered; all products if none is available. */
export function preferAvailable(products: readonly Product[]): readonly Product[] {
  const available = products.filter((product) => product.available > 0);
  return available.length > 0 ? available : products;
}

/** Some products that can be ordered. */
export async function listSkus(frontDoor: FrontDoorClient): Promise<string[]> {
  return preferAvailable(await listProducts(frontDoor, 1)).map(({ sku }) => sku);
}

export function isPlentiful({ available }: Product): boolean {
  return available > plentyAvailable;
}

/** Products that do not sell out during a run. */
export async function listPlentifulProducts(
  frontDoor: FrontDoorClient,
  maxPages = Infinity,
): Promise<Product[]> {
  const products = await listProducts(frontDoor, maxPages);
  const plentiful = products.filter(isPlentiful);
  if (plentiful.length === 0)
    throw new Failure(`The shop has no product with more than ${plentyAvailable} pieces in stock.`);
  return plentiful;
}
