import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import pg from 'pg';
import { pino } from 'pino';
import { searchWords } from '#contract/inventory/search-text.js';
import { plannerSettings } from '#database/postgres/server-pool.js';
import { startupOptions } from '#database/postgres/session-settings.js';
import { migrate } from '#database/postgres/migrations.js';
import { list, PostgresProducts, search, searchParameters } from '#services/inventory/adapters/products.js';
import { createSearchIndexes } from '#services/inventory/adapters/search-indexes.js';
import { fillCatalogue } from '#services/inventory/domain/fill-catalogue.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newOwnPostgresForTest } from './postgres-for-test.js';

jest.setTimeout(120_000);

const indexes = ['products_by_characters', 'products_by_trigrams', 'products_in_order'];
let postgres, database, products, client, logged;
const logger = pino({}, { write: (line) => logged.push(JSON.parse(line).msg) });

beforeAll(async () => {
  postgres = await newOwnPostgresForTest();
});
afterAll(() => postgres.remove());
beforeEach(async () => {
  logged = [];
  database = await postgres.open('shop', ['inventory']);
  products = new PostgresProducts(database, database);
  client = new pg.Client({
    connectionString: database.connectionString,
    options: startupOptions(plannerSettings),
  });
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
  await createSearchIndexes(database, logger);
  expect(await existingIndexes()).toEqual(['products_by_characters', 'products_in_order']);
  expect(logged).toEqual([expect.stringMatching(/products_by_trigrams is missing.*permission denied/)]);
  expect(await findAll()).toEqual(expected);
});

test('a prepared transaction of a crashed shop postpones the indexes, and does not block the start', async () => {
  await client.query(`DROP INDEX ${indexes.map((name) => `inventory.${name}`).join(', ')}`);
  await client.query(
    `BEGIN; UPDATE inventory.products SET sold = 0 WHERE sku = 'RARE-3'; PREPARE TRANSACTION 'left'`,
  );
  await client.query(`DELETE FROM inventory.migrations WHERE name >= '0008'`);
  await migrate(database, 'inventory', 'services/inventory/adapters/migrations', logger);
  expect(logged).toContainEqual(expect.stringContaining('its search indexes are created after the start'));

  const creation = createSearchIndexes(database, logger);
  await waitUntil('the log names the transaction', 60_000, async () =>
    logged.find((line) => line.includes("the prepared transaction 'left'")),
  );
  expect(await existingIndexes()).toEqual([]);
  await client.query(`ROLLBACK PREPARED 'left'`);
  await creation;
  expect(await existingIndexes()).toEqual(indexes);
});
