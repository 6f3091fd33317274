/**
 * Tests what `evolve` deletes and keeps. When `evolve` refuses to run, it suggests a command, and the tests check that
 * this command resolves the problem.
 */
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { passFence } from '#database/evolve/write-fence.js';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { findShopUser } from '#launcher/shop-lock.js';
import { dataFolderOf, findStateFolder } from '#launcher/state-folder.js';
import { UsedFolder, type Output } from '../../crash/used-folder.js';
import { TestCustomer } from '../../customer/test-customer.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(900_000);

let folder: UsedFolder;
beforeEach(async () => {
  folder = await UsedFolder.create();
});
afterEach(() => folder.shop.remove(), 120_000);

const succeeds = (text = '') => ({ exitCode: 0, text: expect.stringContaining(text) });
const fails = (text: string) => ({ exitCode: 1, text: expect.stringContaining(text) });

const oneReplica = '--set postgres.replicas=1';
const notesIn = (database: string) =>
  `--set-json 'services.notes=${JSON.stringify({ program: 'dist/tests/crash/combinations/notes/main.js', replicas: 1, database, routes: ['/api/notes'] })}'`;

async function sellingShop(stage: number, options = ''): Promise<TestCustomer> {
  expect(await folder.up(stage, options)).toEqual(succeeds());
  const customer = await TestCustomer.open(folder.shop.url);
  await customer.order();
  return customer;
}

async function databaseNames(server?: string): Promise<string[]> {
  const text = `SELECT datname FROM pg_database WHERE datname !~ '^(template.|postgres|cluster)$' ORDER BY 1`;
  return (await folder.sql('postgres', text, server)).map(({ datname }) => datname!);
}

/** Expects the command `words` to be refused with `reason`, and runs the last command that the refusal suggests. */
async function followRefusal(words: string, reason: string): Promise<Output> {
  const refusal = await folder.tristate(words);
  expect(refusal).toEqual(fails(reason));
  const command = refusal.text.match(/^ {2}(npx tristate|env PGPASSWORD|kill).*/gm)?.at(-1) ?? 'false';
  const output = await folder.paste(command.trim());
  expect({ command, ...output }).toMatchObject({ exitCode: 0 });
  return output;
}

it('leaves no trial orders with an added branch, after an error and after a killed launcher', async () => {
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
  const dataFolder = dataFolderOf(findStateFolder(folder.shop.stateFolder)!);
  expect(readdirSync(dataFolder).filter((name) => /^shop-.*-1$/.test(name))).toEqual([
    'shop-account-postgres-1',
    'shop-inventory-postgres-1',
  ]);
  await customer.requireCorrectBooks();

  // The clusters that were kept above block a step that would create the same databases in the layout `shared`.
  await folder.up(7, oneReplica);
  await followRefusal('evolve --to 8', 'the cluster shop-account-postgres of another layout');
  const [, aside] = /shop-account-postgres are now in (.*)\./.exec(folder.transcript)!;
  expect(existsSync(`${aside}/shop-account-postgres-1/PG_VERSION`)).toBe(true);
  expect(await folder.tristate('evolve --to 8')).toEqual(succeeds());
});

it('leads out of the refusals that concern the databases', async () => {
  const customer = await sellingShop(7, `${oneReplica} ${notesIn('notes')}`);
  const plan = 'evolve --to 8 --dry-run';
  await folder.sql('postgres', 'CREATE DATABASE shop_account');
  await followRefusal(plan, 'databases that Tristate has not created: shop_account');
  expect(await databaseNames()).toEqual(['notes', 'shop', 'shop_account_aside_1']);
  await folder.sql('postgres', `BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'it''s $open'`);
  await followRefusal(plan, 'would have to wait for these open transactions');
  await folder.sql('shop', 'ALTER TABLE account.accounts ALTER owner TYPE varchar(99), DROP created_at');
  await followRefusal(plan, "needs the shop's columns as they were");
  await folder.sql('shop', 'CREATE TABLE notes AS SELECT 1');
  await followRefusal('evolve --to 8 --set postgres.layout=separate', 'cannot move notes to another cluster');
  expect(await folder.tristate('evolve --set-aside shop_account')).toEqual(
    fails('stage 8 needs shop_account'),
  );
  expect(await folder.tristate('evolve --set-aside shop,shpo')).toEqual(fails('has the name shpo'));

  await followRefusal('evolve --to 7', 'evolves only to later stages');
  expect(folder.stage).toBe(7);
  await followRefusal('evolve --delete-old', 'Stage 7 has these databases open');
  expect(folder.stage).toBe(8);
  await folder.up(7, oneReplica);
  await followRefusal(plan, 'This stage shows old data');
  await folder.withSession('shop', async (session) => {
    await session.query(`SET application_name = 'psql'`);
    await followRefusal('evolve --delete-old --discard-own-objects', '(psql, user postgres) in shop');
  });
  const stray = `INSERT INTO account.accounts VALUES (gen_random_uuid(), 'stray', '', 1, 1)`;
  await folder.sql('shop', `${passFence}; ${stray}`);
  await followRefusal('evolve --delete-old', 'no other database has these rows');
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds('There are no old databases.'));
  expect(await folder.sql('shop_aside_1', `SELECT FROM account.accounts WHERE owner = 'stray'`)).toHaveLength(
    1,
  );
  await customer.requireCorrectBooks();
});

it('leads out of the refusals that concern the shop', async () => {
  await folder.up(2);
  await folder.tristate('down');
  await followRefusal('evolve --to 3', 'Nothing is running');
  const neighbour = createServer().listen(folder.shop.port + 1, '127.0.0.1');
  // Ignore a failure to listen: the test only needs the port to be in use, by whichever program.
  await once(neighbour, 'listening').catch(() => undefined);
  await followRefusal('evolve --to 3', 'which is in use').finally(() => neighbour.close());
  await followRefusal('evolve --to 3 --method unfenced', 'loses orders');
  expect(folder.stage).toBe(3);

  await folder.up(5, `${oneReplica} --network-faults`);
  await followRefusal('evolve --to 6', 'A shop with --network-faults cannot evolve');
  const state = findStateFolder(folder.shop.stateFolder)!;
  const lab = folder.tristate('lab consistency --level strong --duration 600');
  await waitUntil('the lab', 120_000, () => findShopUser(state));
  await followRefusal('evolve --to 6', 'runs on this shop (process');
  await lab;

  // The step to stage 8 cannot end while a replica is paused, so the run lasts until it is cancelled.
  await folder.sql('postgres', 'SELECT pg_wal_replay_pause()', 'postgres-2');
  const running = folder.tristate('evolve --to 8');
  await waitUntil('the run', 120_000, () => readEvolveRecord(state).run);
  await followRefusal('evolve --to 8', 'Another `evolve`');
  expect((await running).text).toContain('Cancelling');
  expect(await folder.tristate('evolve --to 8 --dry-run')).toEqual(succeeds());
});
