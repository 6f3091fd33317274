import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import pg from 'pg';
import { searchWords } from '#contract/inventory/search-text.js';
import { plannerOptions } from '#database/postgres/server-pool.js';
import { list, PostgresProducts, search, searchParameters } from '#services/inventory/adapters/products.js';
import { fillCatalogue } from '#services/inventory/domain/fill-catalogue.js';
import { newOwnPostgresForTest } from './postgres-for-test.js';

jest.setTimeout(120_000);

const indexes = ['products_by_characters', 'products_by_trigrams', 'products_in_order'];
let postgres, products, client;

beforeAll(async () => {
  postgres = await newOwnPostgresForTest();
});
afterAll(() => postgres.remove());
beforeEach(async () => {
  const database = await postgres.open('shop', ['inventory']);
  products = new PostgresProducts(database, database);
  client = new pg.Client({ connectionString: database.connectionString, options: plannerOptions });
  await client.connect();
  await fillCatalogue(products, undefined, 2_000);
  await client.query(`
    INSERT INTO inventory.products
    SELECT 'ZH-' || n, CASE WHEN n <= 3 THEN '蓝色茶杯' ELSE '红色台灯' END, 5, 1, 1 FROM generate_series(1, 500) AS n`);
});
afterEach(() => client.end());

const existingIndexes = async () =>
  (
    await client.query('SELECT indexname FROM pg_indexes WHERE indexname = ANY ($1) ORDER BY 1', [indexes])
  ).rows.map(({ indexname }) => indexname);
const findAll = () =>
  Promise.all(
    ['', 'rare', 'blue mug', '茶杯', 'zh-1 蓝'].map((query) =>
      products.search({ query, page: 1, pageSize: 5 }),
    ),
  );

/** The nodes of the plan that read an index. */
async function scansOf(statement, parameters) {
  const { rows } = await client.query(`EXPLAIN (ANALYZE, FORMAT JSON) ${statement.text}`, [
    20,
    0,
    ...parameters,
  ]);
  const flatten = (node) => [node, ...(node.Plans ?? []).flatMap(flatten)];
  return flatten(rows[0]['QUERY PLAN'][0].Plan).filter((node) => node['Index Name'] !== undefined);
}

test.each([
  ['rare', 'products_by_trigrams', 1],
  ['茶杯', 'products_by_characters', 3],
])('a search for %s reads only its matches, through %s', async (query, index, matches) => {
  const scans = await scansOf(search, searchParameters(searchWords(query)));
  expect(scans.find((scan) => scan['Index Name'] === index)?.['Actual Rows']).toBe(matches);
});

test('a list reads its page in the order of an index', async () => {
  const scans = await scansOf(list, []);
  expect(scans).toContainEqual(
    expect.objectContaining({ 'Index Name': 'products_in_order', 'Actual Rows': 20 }),
  );
});

test('a role that may not create the extension gets the same results, and the other indexes', async () => {
  const expected = await findAll();
  expect(expected.map(({ total }) => total)).toEqual([2_500, 1, 42, 3, 1]);
  await client.query(`
    DROP EXTENSION pg_trgm CASCADE;
    DROP INDEX inventory.products_in_order, inventory.products_by_characters;
    REVOKE CREATE ON DATABASE "${client.database}" FROM current_user`);
  expect(await findAll()).toEqual(expected);
  await products.createIndexes();
  expect(await existingIndexes()).toEqual(['products_by_characters', 'products_in_order']);
  expect(await findAll()).toEqual(expected);
});

test('a prepared transaction of a crashed shop postpones the indexes, and does not block the start', async () => {
  await client.query(`DROP INDEX ${indexes.map((name) => `inventory.${name}`).join(', ')}`);
  await client.query(
    `BEGIN; UPDATE inventory.products SET sold = 0 WHERE sku = 'RARE-3'; PREPARE TRANSACTION 'left'`,
  );
  await products.createIndexes();
  expect(await existingIndexes()).toEqual([]);
  await client.query(`ROLLBACK PREPARED 'left'`);
  await products.createIndexes();
  expect(await existingIndexes()).toEqual(indexes);
});
