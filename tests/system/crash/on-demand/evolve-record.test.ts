/**
 * After each kind of interruption of `evolve`, the running servers must match what `evolve` has recorded. The tests
 * query PostgreSQL directly instead of trusting the product's own status.
 */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { isAlive } from '#launcher/system/process-table.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { changeStage, openOperatorSession } from '../../e2e/console-session.js';
import { fails, folder, succeeds } from '../../e2e/on-demand/evolve-folder.js';

const processes = () => readRunRecord(findStateFolder(folder.shop.stateFolder)!)!.processes;

async function sellingShop(stage: number, options = ''): Promise<TestCustomer> {
  expect(await folder.up(stage, `--set postgres.replicas=1 ${options}`)).toEqual(succeeds());
  const customer = await TestCustomer.open(folder.shop.url);
  await expectSelling(customer);
  return customer;
}

async function expectSelling(customer: TestCustomer): Promise<void> {
  expect(await customer.order()).toMatchObject({ status: 'CONFIRMED' });
  await customer.requireCorrectBooks();
}

/** Maps the name of each primary to `sync` if its commits wait for its replica, and to `async` otherwise. */
async function replication(): Promise<Record<string, string>> {
  const text = `SELECT replace(sync_state, 'quorum', 'sync') AS state FROM pg_stat_replication`;
  const primaries = processes().filter(({ name }) => name.endsWith('postgres-1'));
  const states = primaries.map(async ({ name }) => [
    name,
    (await folder.sql('postgres', text, name))[0].state,
  ]);
  return Object.fromEntries(await Promise.all(states));
}

it('resumes a run to another layout after a crash, and stops nothing for a command that it refuses', async () => {
  const customer = await sellingShop(8);
  const command = 'evolve --to 10 --set postgres.layout=separate';
  expect(await folder.tristate(`${command} --fault evolve.copy.before=kill-launcher`)).toEqual(
    fails('Run the command again'),
  );

  const selling = processes().filter(({ name }) => name === 'nginx' || name === 'postgres-1');
  expect(await folder.tristate(`${command} --set postgres.orderShards=3`)).toEqual(
    fails('only one database'),
  );
  expect(await folder.tristate('evolve --to 8')).toEqual(fails('--to 9'));
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const refusal = await folder.tristate(`up --detach --port ${(other.address() as AddressInfo).port}`);
  other.close();
  expect(refusal).toEqual(fails('is in use'));
  expect(selling.map(isAlive)).toEqual([true, true]);

  const run = await folder.tristate(command);
  expect(run).toEqual(succeeds('from stage 9 to stage 10'));
  expect(run.text).toMatch(
    /layout +separate, 4 clusters\n +replicas +1\n +synchronous +flush\n +failover +hot/,
  );
  expect(Object.keys(await replication()).toSorted()).toEqual(
    ['account', 'coordinator', 'inventory', 'orders'].map((name) => `${name}-postgres-1`),
  );
  expect(await folder.leftOvers()).toEqual([]);
  await expectSelling(customer);
});

it('keeps the given synchronous mode after Ctrl-C in the second step, and then the mode of each cluster', async () => {
  const customer = await sellingShop(7, '--set postgres.synchronous=none');
  let isInterrupted = false;
  const given = '--set postgres.layout=separate --set postgres.synchronous=remote_apply';
  const cancelled = await folder.tristate(`evolve --to 9 ${given}`, (text) => {
    if (text.includes('Stage 8 → 9')) isInterrupted ||= folder.command.kill('SIGINT');
  });
  expect(cancelled).toEqual(fails('The shop is at stage 8'));
  expect(cancelled.text).toMatch(/synchronous +remote_apply/);
  expect(Object.values(await replication())).toEqual(Array(4).fill('sync'));
  expect(await folder.tristate('evolve --to 9')).toEqual(succeeds('--set postgres.synchronous=remote_apply'));
  expect(Object.values(await replication())).toEqual(Array(4).fill('sync'));

  expect(await folder.tristate('database synchronous none --cluster inventory')).toEqual(succeeds());
  await folder.tristate('evolve --to 10 --fault evolve.clean-up.before=kill-launcher');
  expect(await folder.tristate('evolve --to 10')).toEqual(succeeds('; none (inventory)'));
  expect(await replication()).toEqual({
    'account-postgres-1': 'sync',
    'coordinator-postgres-1': 'sync',
    'inventory-postgres-1': 'async',
    'orders-postgres-1': 'sync',
  });
  expect(await folder.leftOvers()).toEqual([]);
  await expectSelling(customer);
});

it("restores the operator's mode before the switch, and applies the given mode after it", async () => {
  const customer = await sellingShop(5, '--set postgres.synchronous=none');
  expect(await folder.tristate('database synchronous remote_apply')).toEqual(succeeds());
  const command = 'evolve --to 6 --set postgres.synchronous=none';
  const undone = await folder.tristate(`${command} --fault evolve.pause.after=error`);
  expect(undone.text).toMatch(/synchronous +remote_apply\n +failover +hot/);
  await folder.tristate('evolve --to 6 --fault evolve.start.after=kill-launcher');
  expect(await folder.tristate('evolve --to 5')).toEqual(succeeds('remote_apply'));
  expect(await replication()).toEqual({ 'postgres-1': 'sync' });

  await folder.tristate(`${command} --fault evolve.clean-up.after=kill-launcher`);
  expect(await folder.up(10, '--set postgres.layout=separate')).toEqual(succeeds('starts at stage 6'));
  expect(await replication()).toEqual({ 'postgres-1': 'async' });
  expect(await folder.leftOvers()).toEqual([]);
  await expectSelling(customer);
});

it('fails a run whose servers differ from the record', async () => {
  // In the default mode, the shop could not write without its replica, and the smoke test would fail first.
  await sellingShop(5, '--set postgres.synchronous=none');
  expect(await folder.tristate('process kill postgres-2 --for 300s')).toEqual(succeeds());
  const { exitCode, text } = await folder.tristate('evolve --to 6 --json');
  expect({ exitCode, ...JSON.parse(text.slice(text.indexOf('{'))) }).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining('postgres has replicas 0 instead of 1'),
    servers: { layout: 'shared', clusters: [{ name: '', databases: ['shop'], replicas: 0 }] },
  });
});

it('stays at its stage if the only synchronous replica is down, and gives the reason once', async () => {
  await sellingShop(5);
  expect(await folder.tristate('process kill postgres-2 --for 300s')).toEqual(succeeds());
  const run = await folder.tristate('evolve --to 6');
  expect(run).toEqual(fails('The shop cannot write.'));
  expect(run.text).toContain('The shop is at stage 5');
  expect(run.text.match(/Nothing was written: retry\.+/g)).toEqual(['Nothing was written: retry.']);
});

it('returns to the evolved values after a change of the stage in the console', async () => {
  const values = '--set postgres.patience=3 --set postgres.replicas=1';
  expect(await folder.tristate(`up --stage 7 --port ${folder.shop.port} --detach ${values}`)).toEqual(
    succeeds(),
  );
  const customer = await TestCustomer.open(folder.shop.url);
  expect(await folder.tristate('evolve --to 8 --set postgres.orderShards=3')).toEqual(succeeds());
  const session = await openOperatorSession(folder.shop);

  // `evolve` has spread the orders over three shards. Stage 9 would start with two shards, and would not find the
  // orders. So the change to stage 9 must fail, and nginx must keep running.
  const selling = processes().filter(({ name }) => name === 'nginx');
  expect(await changeStage(session, 9)).toMatchObject({ state: 'failed' });
  expect(selling.map(isAlive)).toEqual([true]);
  expect(await changeStage(session, 7)).toMatchObject({ state: 'ready' });
  expect(await changeStage(session, 8)).toMatchObject({ state: 'ready' });
  await expectSelling(customer);
});
