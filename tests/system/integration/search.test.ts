import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import type { Database } from '#database/postgres/database.js';
import type { Product } from '#services/inventory/domain/products.js';
import { PostgresProducts } from '#services/inventory/adapters/products.js';
import { addedProducts, productsIn } from '#services/search/adapters/added-products.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newOwnPostgresForTest, type OwnPostgresForTest } from './postgres-for-test.js';
import { SearchForTest } from './search-for-test.js';

jest.setTimeout(120_000);

const deadlineMs = 60_000;
const product = (sku: string, name = 'Something new'): Product => ({
  sku,
  name,
  priceMinor: 5,
  available: 1,
});

/** Search with a single server, whose own search gives the expected results. */
describe('the search', () => {
  let postgres: OwnPostgresForTest;
  let database: Database;
  let products: PostgresProducts;
  let search: SearchForTest;
  let clients: pg.Client[];

  beforeAll(async () => {
    postgres = await newOwnPostgresForTest();
    database = await postgres.open('shop', ['inventory']);
    products = new PostgresProducts(database, database);
    await products.add(product('ODD-1', '100% "clay" \\ É_é 𝄞'));
    await products.add(product('ODD_2', 'ab'));
    await products.add(product('o', 'É'));
  });
  afterAll(() => postgres.remove());
  beforeEach(() => {
    search = new SearchForTest(database);
    clients = [];
  });
  afterEach(async () => {
    search.close();
    for (const client of clients) await client.end();
  });

  /** Connection with its own transaction. */
  const begin = async (): Promise<pg.Client> => {
    const client = new pg.Client({ connectionString: database.connectionString });
    client.on('error', () => undefined);
    clients.push(client);
    await client.connect();
    await client.query('BEGIN');
    return client;
  };
  const insert = (client: pg.Client, sku: string): Promise<unknown> =>
    client.query('INSERT INTO inventory.products VALUES ($1, $2, 5, 1, 1)', [sku, 'Something new']);
  const newSkus = async (consistency = 'strong'): Promise<readonly string[]> =>
    (await search.find({ query: 'hing ne', consistency })).skus;

  it.each([
    '',
    'b',
    'lu',
    'blue',
    'BLUE mug',
    'mug-blu',
    'e 3',
    'size 1',
    '%',
    '_',
    '\\',
    '"',
    'É',
    'é',
    '𝄞',
    'no such',
  ])('returns the same results as the database for %j', async (query) => {
    for (const page of [1, 2, 40]) {
      const asked = { query, page, pageSize: 5 };
      const { items, total } = await search.find({ ...asked, consistency: 'strong' });
      expect({ items, total }).toEqual(await products.search(asked));
    }
  });

  /** The skus that SQL finds, after checking that the index finds the same. */
  const findBothWays = async (query: string): Promise<string[]> => {
    const asked = { query, page: 1, pageSize: 100 };
    const { items, total } = await search.find({ ...asked, consistency: 'strong' });
    expect(await products.search(asked)).toEqual({ items, total });
    return items.map(({ sku }) => sku);
  };

  it.each([
    ['mug ', 24],
    ['\u3000ＭＵＧ\u200b', 24],
    ['mug  blue', 4],
    ['“blue mug” size 2', 1],
  ])('finds for %j %d products', async (query, count) => {
    expect(await findBothWays(query)).toHaveLength(count);
  });

  it.each([
    ['Café Crème', 'CREME cafe\u0301', true],
    ['Große Tasse', 'GROSSE', true],
    ['ŁÓDŹ Œuf', 'lodz oeuf', true],
    ['IŞIK İnce', 'ışık ince', true],
    ['Чёрная Кружка', 'кружка ЧЕРНАЯ', true],
    ['Καφές', 'ΚΑΦΕΣ', true],
    ['蓝色茶杯', '茶杯，蓝', true],
    ['ﾏｸﾞカップ', 'まぐ', true],
    ['إِبْرِيق', 'ابريق', true],
    ['Baker’s tin', "baker's", true],
    ['한국', '한국'.normalize('NFD'), true],
    ['한글', '하', false],
    ['ガラス', 'カラス', false],
    ['कुल', 'कल', false],
  ])('compares the name %j with the query %j: %s', async (name, query, isFound) => {
    const sku = randomUUID();
    await products.add(product(sku, name));
    expect((await findBothWays(query)).includes(sku)).toBe(isFound);
  });

  it('finds a name by its folded form in SQL, for all letters of the common scripts', async () => {
    for (let first = 0x80; first < 0x700; first += 64) {
      const name = String.fromCodePoint(...Array.from({ length: 64 }, (_, offset) => first + offset));
      await products.add(product(`LETTERS-${first}`, name));
      expect(await findBothWays(`letters ${name}`)).toContain(`LETTERS-${first}`);
    }
  });

  it('finds a new product at once with a strong read, and after the next update with an eventual one', async () => {
    expect(await newSkus()).toEqual([]);
    await products.add(product('NEW-1'));
    expect(await newSkus('eventual')).toEqual([]);
    for (const level of ['read-your-writes', 'causal']) expect(await newSkus(level)).toEqual(['NEW-1']);
    await products.add(product('NEW-2'));
    await search.start();
    await waitUntil('the index has read', deadlineMs, async () =>
      (await newSkus('eventual')).includes('NEW-2') ? true : undefined,
    );
  });

  it('finds products of a transaction that commits after one with a higher id', async () => {
    const [early, late] = [await begin(), await begin()];
    await insert(early, 'GAP-EARLY');
    await insert(late, 'GAP-LATE');
    await late.query('COMMIT');
    expect(await newSkus()).toContain('GAP-LATE');
    await products.add(product('GAP-LATEST'));
    expect(await newSkus()).toEqual(expect.not.arrayContaining(['GAP-EARLY']));
    await early.query('COMMIT');
    expect(await newSkus()).toEqual(expect.arrayContaining(['GAP-EARLY', 'GAP-LATE', 'GAP-LATEST']));
  });

  it('finds products of a prepared transaction, however late it commits', async () => {
    const client = await begin();
    await insert(client, 'PREPARED-1');
    await client.query("PREPARE TRANSACTION 'search'");
    await products.add(product('PREPARED-2'));
    expect(await newSkus()).toEqual(expect.not.arrayContaining(['PREPARED-1']));
    await client.query("COMMIT PREPARED 'search'");
    expect(await newSkus()).toEqual(expect.arrayContaining(['PREPARED-1', 'PREPARED-2']));
  });

  it('finds no product of a rolled back transaction', async () => {
    const client = await begin();
    await insert(client, 'UNDONE-1');
    const found = async () => (await newSkus()).filter((sku) => sku.startsWith('UNDONE-'));
    await products.add(product('UNDONE-NEIGHBOUR'));
    expect(await found()).toEqual(['UNDONE-NEIGHBOUR']);
    await client.query('ROLLBACK');
    expect(await found()).toEqual(['UNDONE-NEIGHBOUR']);
    // The same search finds the same row once it is committed.
    await insert(client, 'UNDONE-1');
    expect(await found()).toContain('UNDONE-1');
  });

  it('does not reload products with changed stock, and still shows the current stock', async () => {
    await products.add(product('STOCK-1', 'In stock'));
    const [{ snapshot } = { snapshot: '' }] = await database.run(addedProducts, ['1:1:']);
    await search.find({ query: 'in stock', consistency: 'strong' });
    await database.run(
      { name: 'sell', text: `UPDATE inventory.products SET available = 0 WHERE sku = 'STOCK-1'` },
      [],
    );
    expect(productsIn(await database.run(addedProducts, [snapshot]))).toEqual([]);
    const { items } = await search.find({ query: 'in stock', consistency: 'eventual' });
    expect(items).toEqual([{ ...product('STOCK-1', 'In stock'), available: 0 }]);
  });

  it('rejects requests while the database is unavailable, and finds all products afterwards', async () => {
    await newSkus();
    await postgres.kill();
    for (const consistency of ['eventual', 'strong'])
      expect(await search.refusalOf({ query: 'new', consistency })).toBe('upstream-unavailable');
    await postgres.start();
    await products.add(product('AFTER-CRASH'));
    expect(await newSkus()).toContain('AFTER-CRASH');
  });
});
