/**
 * Runs `evolve` with earlier releases, and checks that this release can use the state folders that they leave behind
 * after a finished, interrupted or failed run.
 */
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { expectWhole } from '../../crash/used-folder.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { buildRelease } from '../../releases/build-release.js';
import { fails, folder, oneReplica, stateFolder, succeeds, untilLauncherEnds } from './evolve-folder.js';

/**
 * Starts a shop with the earlier release `commit`, and places orders. The returned function `former` runs a `tristate`
 * command with that release.
 */
async function formerShop(commit: string, stage: number) {
  const program = join(buildRelease(commit), 'bootstrap/cli.mjs');
  const former = (words: string, onText?: (text: string) => void) =>
    folder.paste(`"${process.execPath}" "${program}" ${words} --state ${folder.shop.stateFolder}`, onText);
  const options = `--port ${folder.shop.port} --no-console --detach --set postgres.patience=3 ${oneReplica}`;
  expect(await former(`up --stage ${stage} ${options}`)).toEqual(succeeds());
  const customer = await TestCustomer.open(folder.shop.url);
  await customer.place(8);
  return { former, customer };
}

it.each([
  ['7acfcf37', '', /layout +shared/],
  [
    '0342a919',
    '--set postgres.layout=separate --set postgres.synchronous=flush',
    /layout +separate.*\n.*\n +synchronous +flush/,
  ],
])('finishes a run of %s whose launcher was killed after the switch', async (commit, values, servers) => {
  const { former, customer } = await formerShop(commit, 7);
  // The injected fault kills the launcher, and the `evolve` command would then restart the shop by itself. To prevent
  // that, the test kills the command as soon as the first step has begun.
  await former(
    `evolve --to 9 ${values} --fault evolve.switch.after=kill-launcher`,
    (text) => text.includes('Stage 7 → 8') && folder.command.kill('SIGKILL'),
  );
  await untilLauncherEnds();
  expect(readEvolveRecord(stateFolder()).run?.step).toMatchObject({ to: 8, isSwitched: true });
  const run = await folder.tristate('evolve --to 9');
  expect(run).toEqual(succeeds('from stage 8 to stage 9'));
  expect(run.text).toMatch(servers);
  expect(await folder.leftOvers()).toEqual([]);
  expect(await folder.tristate('evolve --delete-old')).toEqual(succeeds('Deleted shop.'));
  await expectWhole(customer);
});

it('evolves a folder in which 0.4.0 takes its own smoke-test orders for the data of customers', async () => {
  const { former, customer } = await formerShop('0342a919', 9);
  const command = 'evolve --to 10 --values examples/shipping/values.yaml';
  expect(await former(`${command} --fault evolve.start.after=error`)).toEqual(fails('has failed this phase'));
  expect(await former(command)).toEqual(fails("Stage 10 has customers' data"));
  expect(await folder.up(9, oneReplica)).toEqual(succeeds());
  expect(await folder.tristate(command)).toEqual(succeeds('to stage 10'));
  expect(await folder.sql('orders', 'TABLE orders.added_branches')).toEqual([]);
  await expectWhole(customer);
});

it('opens a folder that 0.4.0 has evolved from stage 7 to 10 with a cluster for each database', async () => {
  const { former, customer } = await formerShop('0342a919', 7);
  const run = await former('evolve --to 10 --set postgres.layout=separate');
  expect(run).toEqual(succeeds('from stage 7 to stage 10'));
  await customer.place(8);
  expect(await former('down')).toEqual(succeeds());

  // Run the `up` command that release 0.4.0 has printed, but with this release.
  const upCommand = /open this data with: (.*)/.exec(run.text)![1];
  expect(await folder.paste(upCommand)).toEqual(succeeds());
  expect([folder.stage, folder.primaries.length]).toEqual([10, 4]);
  await expectWhole(customer);
  expect(await folder.leftOvers()).toEqual([]);
  // The old databases are in stopped clusters. This release can delete them only if it recognizes there that 0.4.0 has
  // made them read-only.
  expect(await folder.tristate('evolve --delete-old')).toEqual(
    succeeds('Deleted shop, shop_account, shop_inventory, shop_order_1, shop_order_2.'),
  );
  await expectWhole(customer);
  expect(await folder.tristate('verify')).toEqual(succeeds('All invariants hold'));
});
