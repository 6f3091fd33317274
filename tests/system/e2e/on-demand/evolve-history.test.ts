/** `evolve` beside its straight way: in a used folder, with values of one's own, and with a database that somebody uses. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { advisedStages, expectWhole } from '../../crash/used-folder.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { ShopClient } from '../shop-client.js';
import { fails, folder, succeeds } from './evolve-folder.js';

async function sellingShop(stage: number, options = ''): Promise<TestCustomer> {
  expect(await folder.up(stage, options)).toEqual(succeeds());
  const customer = await TestCustomer.open(folder.shop.url, { whilePending: 'resend' });
  await expectWhole(customer);
  return customer;
}

it('deletes no live database after a rehearsal, whatever the record says', async () => {
  await folder.up(8, '--set postgres.orderShards=3');
  expect(await folder.tristate('evolve --to 10')).toEqual(succeeds());
  const customer = await sellingShop(7);
  expect(await folder.tristate('evolve --to 8')).toEqual(succeeds());
  await folder.tristate('down');
  const path = join(dataFolderOf(findStateFolder(folder.shop.stateFolder)!), 'evolve.json');
  const readOnly = ['shop', 'shop_account', 'shop_inventory', 'shop_order_1', 'shop_order_2'];
  writeFileSync(
    path,
    JSON.stringify({ reachedStage: JSON.parse(readFileSync(path, 'utf8')).reachedStage, readOnly }),
  );

  expect([...advisedStages(await folder.up(10)).keys()]).toEqual([8]);
  expect([...advisedStages(await folder.tristate('evolve --to 10')).keys()]).toEqual([8]);
  const deletion = await folder.tristate('evolve --delete-old');
  expect(deletion).toEqual(succeeds('Deleted shop.'));
  expect(await folder.paste(advisedStages(deletion).get(8)!)).toEqual(succeeds());
  await expectWhole(customer);
});

it('grows into a stage 10 with an added service, and never overwrites its money', async () => {
  await folder.up(9);
  const own = '--values examples/tickets/values.yaml --set services.order.replicas=3';
  expect(await folder.tristate(`evolve --to 10 ${own}`)).toEqual(succeeds());
  const names = (await folder.shop.status()).processes.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['order-3', 'tickets-2']));
  const client = new ShopClient(folder.shop.url);
  const [alice] = JSON.parse(readFileSync(join(folder.shop.stateFolder, 'secrets/users.json'), 'utf8'));
  const { token } = (await client.call('POST', '/api/tokens', { body: alice })).body;
  const booking = { token, body: { show: 'hamlet' }, headers: { 'idempotency-key': 'seat' } };
  expect(await client.call('POST', '/api/tickets', booking)).toMatchObject({ status: 201 });
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds());

  await folder.up(9);
  const refusal = await folder.tristate('evolve --to 10');
  expect(refusal).toEqual(fails('payments in account'));
  expect(await folder.paste(advisedStages(refusal).get(10)!)).toEqual(succeeds());
  expect(await client.call('POST', '/api/tickets', booking)).toMatchObject({ status: 201 });
  expect(await folder.shop.verify()).toMatchObject({ ok: true });
});

it('restores the settings of a single server, and says when the shop cannot write', async () => {
  const customer = await sellingShop(4);
  const settings = `SELECT name, setting FROM pg_file_settings WHERE sourcefile LIKE '%.auto.conf'`;
  expect(await folder.tristate('evolve --to 5 --fault evolve.pause.after=error')).toEqual(
    fails('✓ smoke-test orders'),
  );
  expect(await folder.sql('postgres', settings)).toEqual([]);
  await expectWhole(customer);

  await folder.sql('shop', 'ALTER TABLE orders.orders ADD CHECK (false) NOT VALID');
  expect(await folder.tristate('evolve --to 5 --fault evolve.prepare.before=error')).toEqual(
    fails('The shop cannot write'),
  );
});

it('names what it waits for, obeys Ctrl-C, gives up by itself, and restores a limit of the user', async () => {
  const customer = await sellingShop(7);
  await folder.sql('postgres', `ALTER SYSTEM SET max_slot_wal_keep_size = '2GB'`);
  const whileOpen = (statement: string, interrupts: boolean) =>
    folder.withSession('postgres', (session) => {
      let begun: Promise<unknown> | undefined;
      let isInterrupted = false;
      return folder.tristate('evolve --to 8', (text) => {
        if (text.includes('✓ prepare')) begun ??= session.query(statement);
        if (interrupts && text.includes('is waiting for')) isInterrupted ||= folder.command.kill('SIGINT');
      });
    });
  // The launcher's own sessions are never named.
  const written = `SET application_name = 'psql'; BEGIN; SELECT txid_current()`;
  expect((await whileOpen(written, true)).text).toMatch(
    /copy is waiting for the session \d+ \(psql.*✗ Cancelled/s,
  );
  expect((await whileOpen(`${written}; PREPARE TRANSACTION 'x'`, false)).text).toMatch(
    /✗ The phase copy has waited too long.*ROLLBACK PREPARED 'x'/s,
  );
  await folder.sql('postgres', `ROLLBACK PREPARED 'x'`);

  // The database failover clones a replica whose replay is paused, and resets a delay that it has not set.
  const lag = 'fault add replica-lag --ms 600000 --ttl 600 --process postgres-2';
  expect(await folder.tristate(lag)).toEqual(succeeds('in postgres-2'));
  expect(await folder.tristate('evolve --to 8')).toEqual(fails('has waited for the replica postgres-2'));
  expect(await folder.tristate('fault clear')).toEqual(succeeds('Faults ended: 1.'));
  expect(await folder.leftOvers()).toEqual([]);
  expect(await folder.sql('postgres', 'SHOW max_slot_wal_keep_size')).toEqual([
    { max_slot_wal_keep_size: '2GB' },
  ]);
  await expectWhole(customer);
});

it('recovers with the values of the run, and counts the outage', async () => {
  const customer = await sellingShop(8, '--set postgres.orderShards=4');
  const own = '--set services.order.replicas=3';
  expect(await folder.tristate(`evolve --to 10 ${own} --fault evolve.copy.after=kill-launcher`)).toEqual(
    fails('Run the command again'),
  );
  expect(await folder.tristate('status')).toEqual(fails('npx tristate evolve'));
  const run = await folder.tristate('evolve --to 10');
  expect(run).toEqual(succeeds('restart of the shop'));
  expect(run.text).toContain(own);
  await expectWhole(customer);
});

it('restarts by itself after a crash between the write block and the record, and counts the failed requests', async () => {
  const customer = await sellingShop(7);
  expect(await folder.tristate('evolve --to 8 --fault evolve.switch.fenced=kill-launcher')).toEqual(
    succeeds('restart of the shop'),
  );
  let attempt: Promise<unknown> | undefined;
  const run = await folder.tristate('evolve --to 9 --method stop-and-copy', (text) => {
    if (text.includes('✓ stop')) attempt ??= customer.tryOrder();
  });
  await attempt;
  expect(run.text).toMatch(/outages +1, .*down for a step.*\n +failed requests +1 \(1 × 50\d\)/);
  await expectWhole(customer);
});

it('leaves the failover on in the store of an undone step', async () => {
  await folder.up(9);
  expect(await folder.tristate('evolve --to 10 --fault evolve.start.after=error')).toEqual(
    fails('has failed'),
  );
  expect((await folder.up(10)).text).not.toContain('! ');
  expect(await folder.leftOvers()).toEqual([]);
});

it('copies to a cluster for each database, and deletes the old clusters', async () => {
  const customer = await sellingShop(7, '--set postgres.replicas=1');
  const evolve = (options: string) => folder.tristate(`evolve --set postgres.layout=separate ${options}`);
  const servers = async () =>
    (await folder.shop.status()).processes.filter(({ kind }) => kind === 'postgres').map(({ name }) => name);
  expect(await evolve('--to 8 --fault evolve.fence.after=error')).toEqual(fails('has failed'));
  expect(await servers()).toEqual(['postgres-1', 'postgres-2']);
  const running = evolve('--to 10');
  const ended = running.then(() => true);
  while (!(await Promise.race([ended, delay(300, false)]))) await customer.tryOrder();
  expect(await running).toEqual(succeeds());
  await expectWhole(customer);
  expect((await servers()).toSorted()).toEqual(
    ['account', 'coordinator', 'inventory', 'orders'].flatMap((name) => [
      `${name}-postgres-1`,
      `${name}-postgres-2`,
    ]),
  );
  expect(await folder.leftOvers()).toEqual([]);

  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds('Deleted shop, shop_account'));
  const left = readdirSync(dataFolderOf(findStateFolder(folder.shop.stateFolder)!)).filter((name) =>
    name.includes('postgres-'),
  );
  expect(left.toSorted()).toEqual((await servers()).toSorted());
  await expectWhole(customer);
});
