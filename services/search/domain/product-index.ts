import type { ProductQuery } from '#contract/inventory/products.js';
import { fold, searchWords } from '#contract/inventory/search-text.js';

export { fold };

/** The searchable fields of a product. */
export interface Searched {
  readonly sku: string;
  readonly name: string;
}

/** The skus of one page, in order, and the total number of results. */
export interface FoundSkus {
  readonly skus: readonly string[];
  readonly total: number;
}

interface Entry {
  readonly sku: string;
  /** Sku and name in their searchable form, separated by a character that no query contains. */
  readonly text: string;
}

const gramLength = 3;

/**
 * Finds products by parts of their names and skus. The index maps every three successive characters (trigram)
 * to the products that contain them. A search checks the products with the rarest trigram of the query
 * (Zobel, Moffat, "Inverted files for text search engines", 2006; the trigrams are those of PostgreSQL's
 * pg_trgm without its padding).
 */
export class ProductIndex {
  private readonly bySku = new Map<string, Entry>();
  private readonly byGram = new Map<string, Entry[]>();
  private readonly inOrder: Entry[] = [];

  get size(): number {
    return this.bySku.size;
  }

  /** Existing products stay unchanged. */
  add(products: readonly Searched[]): void {
    const fresh = products.filter(({ sku }) => !this.bySku.has(sku));
    for (const { sku, name } of fresh) {
      if (this.bySku.has(sku)) continue;
      const entry = { sku, text: `${fold(sku)}\0${fold(name)}` };
      this.bySku.set(sku, entry);
      this.inOrder.push(entry);
      for (const gram of gramsOf(entry.text)) {
        const holders = this.byGram.get(gram);
        if (holders === undefined) this.byGram.set(gram, [entry]);
        else holders.push(entry);
      }
    }
    if (fresh.length > 0) this.inOrder.sort(bySku);
  }

  search({ query, page, pageSize }: ProductQuery): FoundSkus {
    const found = this.holding(searchWords(query));
    const from = (page - 1) * pageSize;
    return { skus: found.slice(from, from + pageSize).map(({ sku }) => sku), total: found.length };
  }

  /** In order. If all words are shorter than a trigram, every product is checked. */
  private holding(words: readonly string[]): readonly Entry[] {
    if (words.length === 0) return this.inOrder;
    const holds = ({ text }: Entry): boolean => words.every((word) => text.includes(word));
    if (words.every(({ length }) => length < gramLength)) return this.inOrder.filter(holds);
    return this.candidates(words).filter(holds).sort(bySku);
  }

  /** All products that may contain the words. */
  private candidates(words: readonly string[]): readonly Entry[] {
    let fewest: readonly Entry[] | undefined;
    for (const gram of words.flatMap((word) => [...gramsOf(word)])) {
      const holders = this.byGram.get(gram) ?? [];
      if (fewest === undefined || holders.length < fewest.length) fewest = holders;
    }
    return fewest ?? [];
  }
}

function gramsOf(text: string): Set<string> {
  const grams = new Set<string>();
  for (let from = 0; from + gramLength <= text.length; from += 1)
    grams.add(text.slice(from, from + gramLength));
  return grams;
}

/** Skus are ASCII, so they sort as in a database without a locale. */
function bySku(one: Entry, other: Entry): number {
  return one.sku < other.sku ? -1 : one.sku > other.sku ? 1 : 0;
}
