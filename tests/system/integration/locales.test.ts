/** Tests the inventory in databases of several locales and encodings, on a server with unusual default settings. */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { skuSchema } from '#contract/inventory/schemas.js';
import { Database } from '#database/postgres/database.js';
import { catalogueChecksum } from '#database/evolve/new-shop.js';
import { PostgresProducts } from '#services/inventory/adapters/products.js';
import { HostilePostgres, icuLocale } from './hostile-postgres.js';
import { migrateParticipant, newMetricsForTest, silent } from './postgres-for-test.js';

jest.setTimeout(120_000);

let postgres, expected;
const migrate = (name) =>
  migrateParticipant(
    { connectionString: postgres.urlOf(name) },
    'inventory',
    'services/inventory/adapters/migrations',
  );

async function create(name, options) {
  await postgres.createDatabase(name, options);
  await migrate(name);
}

/** Returns the catalogue checksum, by which `evolve` recognizes the seeded products, and the results of some searches. */
async function resultsOf(name) {
  const config = { connectionString: postgres.urlOf(name), poolSize: 1, members: [], maxReplicaLagMs: 0 };
  const database = new Database(config, 'test', newMetricsForTest(), silent);
  const products = new PostgresProducts(database, database);
  try {
    const results = [await database.run({ name: 'checksum', text: catalogueChecksum }, [])];
    for (const [index, product] of ['IRMIK irmik', 'Işık İzmir', 'Straße', '蓝色茶杯'].entries())
      for (const sku of [`aa-${index}`, `AA_${index}`])
        await products.add({ sku, name: product, priceMinor: 1, available: 1 });
    for (const query of ['', 'PILLOW', 'vio', 'ivory', 'irmik', 'IZMIR', 'strasse', '茶杯', 'aa_', '%'])
      results.push(await products.search({ query, page: 1, pageSize: 300 }));
    return results;
  } finally {
    await database.close();
  }
}

/**
 * Recreates the state that earlier releases left under a Turkish locale: the seeded skus contain "İ" instead of "I",
 * and the migration that repairs them has not run.
 */
const misspellSkus = (name) =>
  postgres.sql(
    name,
    `UPDATE inventory.products
     SET sku = upper(left(split_part(name, ' ', 2), 3)) || '-' || upper(left(name, 3)) || right(sku, 2)
     WHERE name LIKE '%, size _';
     DELETE FROM inventory.migrations WHERE name >= '0009'`,
  );
const nonAsciiSkus = async (name) =>
  (await postgres.sql(name, `SELECT sku FROM inventory.products WHERE sku ~ 'İ' ORDER BY sku`)).map(
    ({ sku }) => sku,
  );

beforeAll(async () => {
  postgres = await HostilePostgres.start([]);
  await create('plain', '');
  expected = await resultsOf('plain');
});
afterAll(() => postgres.remove());

it.each(['tr-TR', 'da-DK', 'lt-LT', 'zh-CN'])('the locale %s changes no result', async (locale) => {
  const name = locale.slice(0, 2);
  await create(name, icuLocale(locale));
  expect(await resultsOf(name)).toEqual(expected);
});

it('the skus that a release has stored under a Turkish locale become those of a new shop', async () => {
  await create('released');
  await misspellSkus('released');
  expect(await nonAsciiSkus('released')).toHaveLength(52);
  await migrate('released');
  expect(await resultsOf('released')).toEqual(expected);
});

it('such a sku stays, and is valid, if it is in use or its correct form is taken', async () => {
  await create('used');
  await misspellSkus('used');
  await postgres.sql(
    'used',
    `INSERT INTO inventory.products VALUES ('PIL-AMB-1', 'Added by hand', 1, 1, 1), ('İZMİR-1', 'Own', 1, 1, 1);
     INSERT INTO inventory.movements VALUES (gen_random_uuid(), 0, 'returned', 'PİL-AMB-2', 1);
     UPDATE inventory.products SET available = available - 1, reserved = 1 WHERE sku = 'PİL-AMB-3'`,
  );
  await postgres.sql(
    'used',
    `BEGIN; UPDATE inventory.products SET sold = 1 WHERE sku = 'PİL-AMB-4'; PREPARE TRANSACTION 'open'`,
  );
  await migrate('used');
  const kept = await nonAsciiSkus('used');
  expect(kept).toEqual(['İZMİR-1', 'PİL-AMB-1', 'PİL-AMB-2', 'PİL-AMB-3', 'PİL-AMB-4']);
  expect(kept.map((sku) => skuSchema.parse(sku))).toEqual(kept);
});

it.each(['LATIN1', 'SQL_ASCII', 'EUC_CN'])(
  'the encoding %s is refused before any change',
  async (encoding) => {
    const name = encoding.toLowerCase();
    await postgres.createDatabase(name, `TEMPLATE template0 ENCODING '${encoding}'`);
    await expect(migrate(name)).rejects.toThrow(`has the encoding ${encoding}, and the shop needs UTF8`);
    expect(await postgres.sql(name, `SELECT FROM pg_namespace WHERE nspname = 'inventory'`)).toEqual([]);
  },
);
