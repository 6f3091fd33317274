// Each shop's state folder is private. So under root, these tests meet databases that lie outside the state folder.
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { itIf } from '../../support/run/it-if.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { buildRelease } from '../releases/build-release.js';
import { lastRelease } from '../releases/read-surface.js';
import { copyStoppedShop } from './backups.js';
import { expectOpen } from './launched-shops.js';
import { placeOrder } from './place-order.js';
import { cliPath, isRunning, TestShop, tristate } from './shop.js';
import { Customer, plentifulProducts } from './shop-client.js';

jest.setTimeout(600_000);

const isRoot = process.getuid() === 0;
const succeeds = expect.objectContaining({ exitCode: 0 });
let shop, other, backup;

beforeEach(async () => {
  [shop, other] = [await TestShop.create(1), await TestShop.create(1)];
  chmodSync(shop.stateFolder, 0o700);
  rmSync(other.stateFolder, { recursive: true });
  backup = join(newTempFolder(), 'backup');
});
afterEach(() => Promise.all([shop.remove(), other.remove()]));

const copy = (from, to) => execFileSync('cp', ['-a', from, to]);
const down = async ({ stateFolder }, ...options) =>
  expect(await tristate(['down', '--state', stateFolder, ...options])).toEqual(succeeds);

/** Places an order. @returns a function that tells whether a shop has that order */
async function order({ url }) {
  const customer = await Customer.open(url);
  const [{ sku }] = await plentifulProducts(customer);
  const { status, body } = await placeOrder(customer, { items: [{ sku, quantity: 1 }] });
  expect(status).toBe(201);
  const headers = { authorization: `Bearer ${customer.token}` };
  return async (asked) => (await fetch(`${asked.url}/api/orders/${body.id}`, { headers })).ok;
}

it('runs a copy of the backup beside the original, and deletes either without the other', async () => {
  await shop.start();
  const hasFirst = await order(shop);
  await copyStoppedShop(shop, backup);
  await shop.start();
  copy(backup, other.stateFolder);
  await down(other, '--delete-data');
  copy(backup, other.stateFolder);
  await other.start();
  const hasSecond = await order(other);
  expect([await hasFirst(shop), await hasSecond(shop)]).toEqual([true, false]);
  expect(findStateFolder(other.stateFolder).id).not.toBe(findStateFolder(shop.stateFolder).id);

  await down(shop, '--delete-data');
  expect([await hasFirst(other), await hasSecond(other)]).toEqual([true, true]);
});

it.each(['this release', 'the last release'])(
  'leaves a running shop of %s alone in its copy',
  async (release) => {
    const program =
      release === 'this release' ? cliPath : join(buildRelease(lastRelease), 'bootstrap/cli.mjs');
    expect(await tristate(shop.upArguments, program)).toEqual(succeeds);
    const pids = await shop.pids();
    copy(shop.stateFolder, other.stateFolder);
    await expect(other.start()).rejects.toThrow('was copied from the state folder of the shop that runs at');
    expect((await tristate(['order', '--state', other.stateFolder])).stderr).toContain('Nothing is running');
    await down(other, '--delete-data');
    expect(pids.filter(isRunning)).toEqual(pids);
    await expectOpen(shop);
  },
);

itIf(isRoot)('keeps the databases of a moved folder, and refuses a copy without them', async () => {
  chmodSync(shop.stateFolder, 0o755);
  await shop.start();
  const hasOrder = await order(shop);
  await down(shop);
  chmodSync(shop.stateFolder, 0o700);
  await shop.start();
  expect(await hasOrder(shop)).toBe(true);
  await down(shop);
  const outside = dataFolderOf(findStateFolder(shop.stateFolder));

  copy(shop.stateFolder, other.stateFolder);
  await expect(other.start()).rejects.toThrow('is a copy of a state folder, without the databases');
  await down(other, '--delete-data');

  // A move to another disk is a copy and a deletion.
  copy(shop.stateFolder, other.stateFolder);
  copy(shop.stateFolder, backup);
  rmSync(shop.stateFolder, { recursive: true });
  expect((await tristate(['doctor', '--state', shop.stateFolder])).stdout).toContain(outside);
  await shop.start();
  await other.start();
  expect(await hasOrder(other)).toBe(true);

  await down(shop, '--delete-data');
  copy(backup, shop.stateFolder);
  await expect(shop.start()).rejects.toThrow('is a copy');
  await down(other, '--delete-data');
  expect(existsSync(outside)).toBe(false);
  await expect(shop.start()).rejects.toThrow(`were in ${outside}, which is missing`);
});
