import type { Product } from '#contract/inventory/products.js';
import { money } from '../shell/language.js';
import { basket, changeQuantity } from './basket.js';
import { productName, texts } from './texts.js';
import { isExported } from '../shell/exported.js';

const scarce = 10;

type Drawing = readonly [colour: string, body: string, lines: string];

/** By the first letters of the SKU. The body is filled with the colour, and the lines are drawn over it. */
const drawings: Readonly<Record<string, Drawing>> = {
  MUG: [
    '#4d9be8',
    'M10 15h22v20a6 6 0 0 1-6 6H16a6 6 0 0 1-6-6z',
    'M32 20h4a4 4 0 0 1 4 4v3a5 5 0 0 1-5 5h-3M17 5c-2 2 2 4 0 6M25 5c-2 2 2 4 0 6M15 21v11',
  ],
  LAM: ['#ff7f6b', 'M17 6h14l7 18H10zM16 42a8 5 0 0 1 16 0z', 'M24 24v13M32 24v6'],
  TEA: [
    '#f0dcae',
    'M16 18h16c9 6 7 21-2 21H18c-4 0-6-3-7-7L3 19h4l5 5zM18 18a6 5 0 0 1 12 0',
    'M24 13v-3M36 22c9-3 10 11 1 11M17 28h15',
  ],
  RUC: [
    '#4db07a',
    'M11 22a13 13 0 0 1 26 0v17a3 3 0 0 1-3 3H14a3 3 0 0 1-3-3z',
    'M19 10a5 5 0 0 1 10 0M17 29h14v9H17zM17 21h14',
  ],
  RAR: ['#c58be8', 'M8 6h32v36H8z', 'M13 11h22v20H13zM13 27l7-7 5 5 4-3 6 6M26 37c3-3 4 2 8-1'],
  SOL: ['#ffd04d', 'M28 7a17 17 0 1 0 12 25A14 14 0 0 1 28 7z', 'M37 12v6M34 15h6'],
};
const parcel: Drawing = ['#d0a878', 'M8 10h32v30H8z', 'M8 19h32M24 10v9'];

export function ProductTile({ product }: { readonly product: Product }) {
  const t = texts();
  const { sku, priceMinor, available } = product;
  const name = productName(product);
  const quantity = basket.value[sku] ?? 0;
  const stock = available === 0 ? t.soldOut : available < scarce ? t.left(available) : '';
  const [colour, body, lines] = drawings[sku.slice(0, 3)] ?? parcel;
  return (
    <article class={quantity > 0 ? 'product chosen' : 'product'} style={`--colour:${colour}`}>
      <svg viewBox="0 0 48 48" aria-hidden="true">
        <path d={body} fill={colour} />
        <path d={lines} />
      </svg>
      {stock !== '' && <p class="stock">{stock}</p>}
      <h2>{name}</h2>
      <p class="price">{money(priceMinor)}</p>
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
        <output>{isExported ? quantity > 0 && `× ${quantity}` : quantity}</output>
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
