/** Tests what `evolve` deletes, and that its output lists everything that it does not delete. */
import { existsSync, readdirSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { dataFolderOf } from '#launcher/state/state-folder.js';
import {
  databaseNames,
  fails,
  folder,
  followRefusal,
  notesIn,
  oneReplica,
  sellingShop,
  stateFolder,
  succeeds,
} from './evolve-folder.js';

it('leaves no smoke-test orders with an added branch, after an error and after a killed launcher', async () => {
  const customer = await sellingShop(9, oneReplica);
  const before = await databaseNames();
  const evolve = (fault = '') =>
    folder.tristate(`evolve --to 10 --values examples/shipping/values.yaml ${fault}`);
  expect(await evolve('--fault evolve.start.after=error')).toEqual(fails('has failed this phase'));
  expect(await databaseNames()).toEqual(before);
  expect(await evolve('--fault evolve.start.after=kill-launcher')).toEqual(fails('Run the command again'));
  expect(await evolve()).toEqual(succeeds('to stage 10'));
  expect(await folder.sql('orders', 'TABLE orders.added_branches')).toEqual([]);
  await folder.sql('shop_account', 'CREATE TABLE notes ()');
  expect(await followRefusal('evolve --delete-old', 'objects of your own')).toEqual(
    succeeds('with your table public.notes'),
  );
  await customer.requireCorrectBooks();
});

it('keeps the database of a running service in an undo, and then evolves into it', async () => {
  const customer = await sellingShop(9, `${oneReplica} ${notesIn('inventory')}`);
  const notes = await folder.sql(
    'inventory',
    'INSERT INTO notes.notes VALUES (gen_random_uuid()) RETURNING id',
  );
  expect(await folder.tristate('evolve --to 10 --fault evolve.compare.after=error')).toEqual(
    fails('Kept the database inventory, because the service notes uses it.'),
  );
  expect((await databaseNames()).filter((name) => !name.startsWith('shop'))).toEqual(['inventory']);
  expect(
    await folder.sql('inventory', `SELECT FROM pg_namespace WHERE nspname ~ '^(inventory|evolve)'`),
  ).toEqual([]);
  expect(await folder.tristate('evolve --to 10')).toEqual(succeeds('to stage 10'));
  expect(await folder.sql('inventory', 'SELECT id FROM notes.notes')).toEqual(notes);
  await customer.requireCorrectBooks();

  // Stage 10 now has customer data, so a second `evolve --to 10` must be refused. Part of that data is in the database
  // `inventory`, which cannot be renamed while the added service uses it.
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds('Deleted shop_account'));
  await folder.up(9, `${oneReplica} ${notesIn('inventory')}`);
  await followRefusal('evolve --to 10', "Stage 10 has customers' data");
  expect(await folder.tristate('evolve --to 10 --dry-run')).toEqual(succeeds());
  expect(await folder.sql('inventory', 'SELECT id FROM notes.notes')).toEqual(notes);
  expect(await folder.sql('inventory', 'SELECT FROM inventory_aside_1.movements')).not.toEqual([]);
  expect(await folder.sql('orders_aside_1', 'SELECT FROM orders.orders')).toHaveLength(1);
});

it('keeps and names the old clusters that hold something of the user', async () => {
  const separate = `${oneReplica} --set postgres.layout=separate`;
  const customer = await sellingShop(9, separate);
  await folder.sql('postgres', 'CREATE DATABASE reports', 'shop-account-postgres-1');
  await folder.sql(
    'postgres',
    'CREATE TABLE totals AS SELECT 1; CREATE ROLE analyst',
    'shop-inventory-postgres-1',
  );
  expect(await folder.tristate('evolve --to 10')).toEqual(succeeds());
  const deletion = await folder.tristate('evolve --delete-old');
  expect(deletion).toEqual(succeeds('Deleted shop_account, shop_inventory, shop_order_1, shop_order_2.'));
  expect(deletion.text).toMatch(/Kept the cluster shop-account-postgres .* holds database reports\./);
  expect(deletion.text).toMatch(
    /shop-inventory-postgres .* holds role analyst, table public.totals in postgres\./,
  );
  const dataFolder = dataFolderOf(stateFolder());
  expect(readdirSync(dataFolder).filter((name) => /^shop-.*-1$/.test(name))).toEqual([
    'shop-account-postgres-1',
    'shop-inventory-postgres-1',
  ]);
  await customer.requireCorrectBooks();

  // The old clusters that were kept above belong to the layout `separate`. The step to stage 8 would create the same
  // databases again in the layout `shared`, so it must be refused until those clusters are moved aside.
  await folder.up(7, oneReplica);
  await followRefusal('evolve --to 8', 'the cluster shop-account-postgres of another layout');
  const [, aside] = /shop-account-postgres are now in (.*)\./.exec(folder.transcript)!;
  expect(existsSync(`${aside}/shop-account-postgres-1/PG_VERSION`)).toBe(true);
  expect(await folder.tristate('evolve --to 8')).toEqual(succeeds());
});
