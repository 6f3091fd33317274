import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, statfsSync, writeFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { killTree } from '#launcher/system/freeze-tree.js';
import { atomicProtocols, richAccounts } from '../../../support/customer/plan.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { backUp, backupArguments, interruptAt, restore, restoreArguments } from '../backups.js';
import { placeOrder } from '../place-order.js';
import { patient, TestShop, tristate } from '../shop.js';
import { Customer, plentifulProducts } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(900_000);

const separate = 'postgres.layout=separate';
let shop, file;

beforeEach(() => void (file = join(newTempFolder(), 'shop.backup')));
afterEach(() => shop.remove());

async function start(stage, settings = [], ...options) {
  shop = await TestShop.create(stage, { settings: [...(stage < 5 ? [] : patient), ...settings] });
  expect(await tristate([...shop.upArguments, ...options])).toMatchObject({ exitCode: 0 });
}

const statusesOf = (deals) =>
  Promise.all(
    deals.map(
      async ({ payer, id }) => (await payer.connection.insist({ path: `/api/orders/${id}` })).body.status,
    ),
  );

it.each([
  ['stage 3', 3, []],
  ['stage 7', 7, []],
  ['stage 8', 8, []],
  ['stage 9', 9, []],
  ['stage 9, separate', 9, [separate]],
  ['stage 10', 10, []],
  ['stage 10, separate, with an added service', 10, [separate], '--values', 'examples/shipping/values.yaml'],
])('backs up under orders, and restores into a new shop: %s', async (_, stage, settings, ...options) => {
  await start(stage, settings, ...options);
  const protocols = stage === 10 ? atomicProtocols.filter((name) => name !== '3pc') : [undefined];
  const customer = await TestCustomer.open(shop.url, { balances: richAccounts(6), protocols });
  await customer.order();
  let before;
  await customer.during(async () => {
    before = customer.confirmed;
    const { pausedMs } = await backUp(shop, file);
    expect(pausedMs > 0).toBe(stage === 8 || stage === 9 || settings.includes(separate));
  });
  expect(customer.internalErrors).toEqual([]);
  await customer.requireCorrectBooks();
  await shop.remove();

  const { orders, verify } = await restore(shop, file);
  expect(verify).toMatchObject({ ok: true, lossyFailovers: [] });
  expect(orders).toBeGreaterThan(before.length);
  expect(await statusesOf(before)).toEqual(before.map(() => 'CONFIRMED'));
  expect((await tristate(['order', '--state', shop.stateFolder])).stdout).toContain('CONFIRMED');
});

it('restores after failovers while customers buy, also after kills, keeps its settings, and survives the next failover', async () => {
  await start(10);
  const state = ['--state', shop.stateFolder];
  const failOver = async () =>
    expect(await tristate(['database', 'failover', ...state])).toMatchObject({ exitCode: 0 });
  const early = await TestCustomer.open(shop.url, { checksStock: false });
  await early.order();
  await failOver();
  await early.order();
  const late = await TestCustomer.open(shop.url, { checksStock: false, balances: richAccounts(3) });
  await backUp(shop, file);
  await failOver();
  const control = new ControlClient(new FrontDoorClient(shop.url), shop.adminToken);
  await control.balancing.change({ frontDoor: 'least-conn', weights: { 'order-1': 50 } });
  await control.database.setMode('cold');
  await late.during(
    async () => {
      for (const [text, signal] of [
        ['✓ check', 'SIGINT'],
        ['✓ unpack', 'SIGKILL'],
        ['✓ stop the shop', 'SIGKILL'],
        ['✓ replace the data', 'SIGKILL'],
        ['✓ PostgreSQL', 'SIGINT'],
      ])
        await interruptAt(restoreArguments(shop, file, '--yes'), text, signal);
      expect(await restore(shop, file)).toMatchObject({
        orders: 2,
        verify: { ok: true, lossyFailovers: [] },
      });
    },
    { pauseMs: 100, retries: false },
  );
  expect(await control.balancing.read()).toMatchObject({
    frontDoor: 'least-conn',
    weights: { 'order-1': 50 },
  });
  expect(await control.database.readAll()).toMatchObject([{ mode: 'cold', primary: 'postgres-1' }]);
  await failOver();
  expect((await early.order()).status).toBe('CONFIRMED');
  await early.requireCorrectBooks();
  expect((await shop.verify()).ok).toBe(true);
});

/** Places an order. @returns a function that reads the order with the session of its response */
async function orderInSession() {
  const customer = await Customer.open(shop.url);
  const [{ sku }] = await plentifulProducts(customer);
  const { status, body, headers } = await placeOrder(customer, { items: [{ sku, quantity: 1 }] });
  expect(status).toBe(201);
  const sent = { authorization: `Bearer ${customer.token}`, 'x-session': headers.get('x-session') };
  return async () => {
    const response = await fetch(`${shop.url}/api/orders/${body.id}`, { headers: sent });
    return response.ok ? 'found' : (await response.json()).code;
  };
}

const dataPath = (...names) => join(dataFolderOf(findStateFolder(shop.stateFolder)), ...names);
const down = () => tristate(['down', '--state', shop.stateFolder]);

it('tells each session whose order is gone, after a restore and after the return from it', async () => {
  await start(5);
  const early = await orderInSession();
  await backUp(shop, file);
  const late = await orderInSession();
  for (let count = 0; count < 20; count++) await orderInSession();
  const { setAsideIn } = await restore(shop, file);
  const between = await orderInSession();
  expect([await early(), await late(), await between()]).toEqual(['found', 'session-lost', 'found']);
  await restore(shop, setAsideIn);
  expect([await early(), await late(), await between()]).toEqual(['found', 'found', 'session-lost']);
});

it('returns to a set of which only a killed replica is left, with the orders since the last failover', async () => {
  await start(5, ['postgres.replicas=1']);
  await backUp(shop, file);
  expect(await tristate(['database', 'failover', '--state', shop.stateFolder])).toMatchObject({
    exitCode: 0,
  });
  await waitUntil('the clone', 120_000, () => existsSync(dataPath('postgres-1/standby.signal')) || undefined);
  const read = await orderInSession();
  const { launcher, processes } = readRunRecord(findStateFolder(shop.stateFolder));
  for (const one of [launcher, ...processes]) killTree(one);
  await down();
  rmSync(dataPath('postgres-2'), { recursive: true });

  const { setAsideIn, sets } = await restore(shop, file);
  expect(sets).toMatchObject([{ orders: 1 }]);
  expect((await restore(shop, setAsideIn)).verify.ok).toBe(true);
  expect(await read()).toBe('found');
});

it('restores although the store, the records and the primary are damaged', async () => {
  await start(10);
  const read = await orderInSession();
  await backUp(shop, file);
  await down();
  for (const member of ['store-1', 'store-2', 'store-3'])
    for (const name of readdirSync(dataPath(member)).filter((one) => /^(log|snapshot)-/.test(one)))
      writeFileSync(dataPath(member, name), 'damaged '.repeat(100));
  writeFileSync(dataPath('postgres-1/global/pg_control'), 'damaged');
  expect(await restore(shop, file)).toMatchObject({ orders: 1, sets: [{ orders: 1 }], verify: { ok: true } });

  await down();
  for (const path of [dataPath('evolve.json'), join(shop.stateFolder, 'cluster.json')])
    writeFileSync(path, '{"dam');
  expect(await restore(shop, file)).toMatchObject({ orders: 1, verify: { ok: true } });
  expect(await read()).toBe('found');
});

it('keeps the way back although the note and the identity are emptied after an interruption', async () => {
  await start(5);
  await backUp(shop, file);
  const read = await orderInSession();
  const args = restoreArguments(shop, file, '--yes');
  await interruptAt(args, '✓ PostgreSQL', 'SIGINT');
  await down();
  for (const path of [dataPath('restore-note.json'), join(shop.stateFolder, 'identity.json')])
    writeFileSync(path, '');

  const { stdout } = await tristate(args);
  const [, wayBack] = /with 1 order, is set aside. To return to it: npx tristate (.*)/.exec(stdout);
  // The shop runs this time.
  rmSync(join(shop.stateFolder, 'identity.json'));
  expect(await tristate([...wayBack.split(' '), '--yes'])).toMatchObject({ exitCode: 0 });
  expect(await read()).toBe('found');
});

it('keeps the store if the restored shop fails for another reason', async () => {
  await start(10);
  await backUp(shop, file);
  await down();
  // nginx cannot write its configuration.
  rmSync(dataPath('nginx'), { recursive: true });
  writeFileSync(dataPath('nginx'), '');
  const { exitCode, stderr } = await tristate(restoreArguments(shop, file, '--yes'));
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('the shop has not started')]);
  expect(stderr).not.toContain('empty store');
});

it.each([8, 9])('finishes the half-done order in the backup of a killed shop, at stage %i', async (stage) => {
  await start(stage);
  const customer = await Customer.open(shop.url);
  const [{ sku }] = await plentifulProducts(customer);
  const state = findStateFolder(shop.stateFolder);
  const { launcher, processes } = readRunRecord(state);
  const { port } = processes.find(({ name }) => name === 'postgres-1');
  const holdDebit = async (client) => {
    await client.query('BEGIN; LOCK account.entries');
    void placeOrder(customer, { items: [{ sku, quantity: 1 }] }).catch(() => undefined);
    const waiting = `SELECT FROM pg_locks WHERE relation = 'account.entries'::regclass AND mode = 'RowExclusiveLock'`;
    await waitUntil('the debit', 60_000, async () => (await client.query(waiting)).rows[0]);
    for (const one of [launcher, ...processes]) killTree(one);
  };
  await asSuperuser(state, port, holdDebit, 'shop_account');
  await down();
  await backUp(shop, file);

  const { stdout, stderr } = await tristate(restoreArguments(shop, file, '--yes'));
  expect(stderr).toContain('✓ finish 1 half-done order');
  expect(stdout).toMatch(/has the 1 order of[^]*All invariants hold/);
  const { body } = await customer.call('GET', '/api/orders', { token: customer.token });
  expect(body.items).toMatchObject([{ status: 'CONFIRMED' }]);
});

it.each([8, 9])('has no half-done order of a client that has left, at stage %i', async (stage) => {
  await start(stage);
  const customer = await Customer.open(shop.url);
  const [{ sku }] = await plentifulProducts(customer);
  const state = findStateFolder(shop.stateFolder);
  const { port } = readRunRecord(state).processes.find(({ name }) => name === 'postgres-1');
  const delayDebits = `
    CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.4); RETURN NEW; END';
    CREATE TRIGGER slowly BEFORE INSERT ON account.entries FOR EACH STATEMENT EXECUTE FUNCTION slowly()`;
  await asSuperuser(state, port, (client) => client.query(delayDebits), 'shop_account');
  const backup = backUp(shop, file);
  let isDone = false;
  void backup.finally(() => (isDone = true)).catch(() => undefined);
  while (!isDone)
    await fetch(`${shop.url}/api/orders`, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${customer.token}`,
        'content-type': 'application/json',
        'idempotency-key': randomUUID(),
      },
      body: JSON.stringify({ items: [{ sku, quantity: 1 }] }),
      signal: AbortSignal.timeout(200),
    }).catch(() => delay(300));
  await backup;
  const { stdout, stderr } = await tristate(restoreArguments(shop, file, '--yes'));
  expect(stderr).not.toContain('half-done');
  expect(stdout).toMatch(/has the [1-9]\d* orders? of[^]*All invariants hold/);
});

it('refuses the backup of another stage while the shop runs, and starts a stopped shop at that stage', async () => {
  await start(1);
  await backUp(shop, file);
  const state = ['--state', shop.stateFolder];
  expect(await tristate(['evolve', '--to', '2', ...state])).toMatchObject({ exitCode: 0 });
  expect((await tristate(restoreArguments(shop, file, '--yes'))).stderr).toContain(
    'is from stage 1, and the shop runs at stage 2',
  );
  await tristate(['down', ...state]);
  await restore(shop, file);
  expect((await shop.status()).stage).toBe(1);
});

itIf(process.getuid() === 0 && process.platform === 'linux')(
  'names a full disk, and loses nothing',
  async () => {
    await start(1);
    const disk = join(newTempFolder(), 'disk');
    mkdirSync(disk);
    chmodSync(dirname(disk), 0o755);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=40m,mode=755', 'tmpfs', disk]);
    try {
      const onDisk = join(disk, 'shop.backup');
      await backUp(shop, onDisk);
      const refused = await tristate(restoreArguments({ stateFolder: join(disk, 'new') }, onDisk));
      expect(refused.stderr).toMatch(/the restore needs \d+ MiB/);
      await tristate(['down', '--state', join(disk, 'new'), '--delete-data']);
      rmSync(join(disk, 'new'), { recursive: true, force: true });

      const { bavail, bsize } = statfsSync(disk);
      writeFileSync(join(disk, 'filler'), Buffer.alloc(bavail * bsize - 2 ** 20));
      expect((await tristate(backupArguments(shop, onDisk))).stderr).toContain('the disk is full');
      expect(readdirSync(disk).sort()).toEqual(['filler', 'shop.backup']);
      expect((await restore(shop, onDisk)).verify.ok).toBe(true);
    } finally {
      execFileSync('umount', [disk]);
    }
  },
);
