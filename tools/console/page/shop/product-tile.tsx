import type { Product } from '#contract/inventory/products.js';
import { money } from '../shell/language.js';
import { basket, changeQuantity } from './basket.js';
import { productName, texts } from './texts.js';
import { isExported } from '../shell/exported.js';

const scarce = 10;

/** Line drawings by the first letters of the SKU. */
const drawings: Readonly<Record<string, string>> = {
  MUG: 'M9 14h22v18a5 5 0 0 1-5 5H14a5 5 0 0 1-5-5zM31 18h4a4 4 0 0 1 4 4v2a5 5 0 0 1-5 5h-3M16 5c-2 2 2 3 0 5M24 5c-2 2 2 3 0 5',
  LAM: 'M17 6h14l7 16H10zM24 22v16M15 40h18',
  TEA: 'M13 17h20a10 10 0 0 1-3 19H17a10 10 0 0 1-4-19zM19 17a4 4 0 0 1 8 0M23 11v-2M9 22l-5-3M35 21c6-2 7 8-1 10',
  RUC: 'M12 18a12 12 0 0 1 24 0v20H12zM19 7a5 5 0 0 1 10 0M17 27h14v11M17 27v11M17 18h14',
  RAR: 'M8 6h32v36H8zM13 11h22v20H13zM13 27l7-7 5 5 4-3 6 6M26 36c3-3 4 2 8-1',
  SOL: 'M30 8a17 17 0 1 0 10 25A14 14 0 0 1 30 8z',
};

export function ProductTile({ product }: { readonly product: Product }) {
  const t = texts();
  const { sku, priceMinor, available } = product;
  const name = productName(product);
  const quantity = basket.value[sku] ?? 0;
  const stock = available === 0 ? t.soldOut : available < scarce ? t.left(available) : '';
  return (
    <article class={quantity > 0 ? 'product chosen' : 'product'}>
      <svg viewBox="0 0 48 48" aria-hidden="true">
        <path d={drawings[sku.slice(0, 3)] ?? 'M8 8h32v32H8z'} />
      </svg>
      <div>
        <h2>{name}</h2>
        <p>
          <span class="price">{money(priceMinor)}</span> <span class="muted">{stock}</span>
        </p>
      </div>
      <div class="stepper">
        <button
          type="button"
          aria-label={t.less(name)}
          hidden={isExported}
          disabled={quantity === 0}
          onClick={() => changeQuantity(sku, -1)}
        >
          −
        </button>
        <output>{isExported ? `× ${quantity}` : quantity}</output>
        <button
          type="button"
          aria-label={t.more(name)}
          hidden={isExported}
          onClick={() => changeQuantity(sku, 1)}
        >
          +
        </button>
      </div>
    </article>
  );
}
