// Each shop's state folder is private. So under root, these tests meet databases that lie outside the state folder.
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { replacementOf } from '#launcher/state/replace-data.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { lockForRestore } from '#launcher/state/shop-lock.js';
import { dataFolderOf, findStateFolder } from '#launcher/state/state-folder.js';
import { commandsOfManual } from '../../support/manual-commands.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { buildRelease } from '../releases/build-release.js';
import { lastRelease } from '../releases/read-surface.js';
import {
  backUp,
  backupArguments,
  copyStoppedShop,
  interruptAt,
  restore,
  restoreArguments,
} from './backups.js';
import { placeOrder } from './place-order.js';
import { TestShop, tristate } from './shop.js';
import { Customer, plentifulProducts } from './shop-client.js';

jest.setTimeout(600_000);

let shop, other, folder, file;

async function createShops() {
  [shop, other] = [await TestShop.create(1), await TestShop.create(1)];
  chmodSync(shop.stateFolder, 0o700);
  rmSync(other.stateFolder, { recursive: true });
}
const removeShops = () => Promise.all([shop.remove(), other.remove()]);

beforeEach(() => {
  folder = newTempFolder();
  file = join(folder, 'shop.backup');
});

const urlOf = ({ stateFolder }) =>
  readRunRecord(findStateFolder(stateFolder)).url.replace('localhost', '127.0.0.1');

/** Places an order. @returns a function that tells whether a shop has that order */
async function order(at) {
  const customer = await Customer.open(urlOf(at));
  const [{ sku }] = await plentifulProducts(customer);
  const { status, body } = await placeOrder(customer, { items: [{ sku, quantity: 1 }] });
  expect(status).toBe(201);
  const headers = { authorization: `Bearer ${customer.token}` };
  return async (asked) => (await fetch(`${urlOf(asked)}/api/orders/${body.id}`, { headers })).ok;
}

async function expectRefusal(args, text, variables?) {
  const { exitCode, stderr } = await tristate(args, undefined, variables);
  expect(stderr).toContain(text);
  expect(exitCode).toBe(1);
}

/** @param former the older of two sets, which have two orders and one order */
async function listAndDeleteSets(former) {
  const [list, , deletion] = commandsOfManual('backup.md', 'The way back').map((words) => [
    ...words.map((word) => (word.startsWith('aside-') ? former : word)),
    '--state',
    shop.stateFolder,
  ]);
  const ordersOfSets = async () =>
    JSON.parse((await tristate([...list, '--json'])).stdout).sets.map((one) => one.orders);
  expect((await tristate(list)).stdout).toMatch(new RegExp(`${former} +20\\d\\d-.* UTC +2 +\\d+ MiB`));
  expect((await tristate(['status', '--state', shop.stateFolder])).stdout).toMatch(
    /2 sets of former data take \d+ MiB/,
  );
  await expectRefusal(deletion, 'Nothing was deleted');
  await expectRefusal([...deletion, '--delete', 'postgres-1', '--yes'], 'has no set postgres-1');
  expect(await ordersOfSets()).toEqual([2, 1]);
  expect((await tristate([...deletion, '--yes'])).stderr).toMatch(new RegExp(`${former} .* UTC +2 `));
  expect(await ordersOfSets()).toEqual([1]);
}

describe('a running shop', () => {
  beforeAll(async () => {
    await createShops();
    await shop.start();
  });
  afterAll(removeShops);

  it('refuses wrong files and places before it changes anything, and damages no earlier file', async () => {
    await backUp(shop, file);
    const good = readFileSync(file);
    const pids = await shop.pids();
    const wrong = join(folder, 'wrong');
    for (const [content, text] of [
      [good.subarray(0, good.length / 2), 'cut off or altered'],
      [gzipSync('some notes'), 'no backup of a shop'],
      ['', 'is empty'],
      ['some notes', 'no file that `tristate backup` has written'],
    ]) {
      writeFileSync(wrong, content);
      await expectRefusal(restoreArguments(shop, wrong, '--yes'), text);
    }
    await expectRefusal(restoreArguments(shop, folder, '--yes'), 'no state folder');
    await expectRefusal(restoreArguments(shop, shop.stateFolder, '--yes'), 'belongs to a running shop');
    await expectRefusal(backupArguments(shop, wrong), 'Choose another name');
    await expectRefusal(['backup', file], 'TRISTATE_URL names a shop', { TRISTATE_URL: shop.url });
    const endOtherRestore = lockForRestore(findStateFolder(shop.stateFolder));
    await expectRefusal(restoreArguments(shop, file, '--yes'), '`restore` runs on this shop');
    endOtherRestore();
    expect(await shop.pids()).toEqual(pids);

    await interruptAt(backupArguments(shop, file), '✓ copy postgres', 'SIGKILL');
    expect(readFileSync(file).equals(good)).toBe(true);
    const { earlierFile } = await backUp(shop, file);
    expect(readFileSync(earlierFile).equals(good)).toBe(true);
    expect(readdirSync(folder).sort()).toEqual(['shop.1.backup', 'shop.backup', 'wrong']);
  });

  it('restores into the same shop only after a confirmation, can undo that, and restores into a second shop', async () => {
    const hasFirst = await order(shop);
    expect((await backUp(shop, file)).orders).toBe(1);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const hasSecond = await order(shop);

    await expectRefusal(restoreArguments(shop, file), 'The shop has 2 orders.');
    expect(await hasSecond(shop)).toBe(true);
    const { orders, setAsideIn, verify } = await restore(shop, file);
    expect([orders, verify.ok, await hasFirst(shop), await hasSecond(shop)]).toEqual([1, true, true, false]);
    expect(urlOf(shop)).toBe(shop.url);

    expect((await restore(shop, setAsideIn)).orders).toBe(2);
    await listAndDeleteSets(basename(setAsideIn));
    const [command] = commandsOfManual('backup.md', 'On one machine');
    // Without --state, the command would replace the data of this checkout's shop.
    expect(command.join(' ')).toContain('--state ../second-shop');
    const places = { '../second-shop': other.stateFolder, 'shop.backup': file };
    expect((await tristate(command.map((word) => places[word] ?? word))).stdout).toContain(
      'All invariants hold',
    );
    expect([await hasFirst(other), await hasSecond(other), await hasSecond(shop)]).toEqual([
      true,
      false,
      true,
    ]);
    expect((await tristate(['order', '--state', other.stateFolder])).stdout).toContain('CONFIRMED');
  });
});

describe('a stopped shop', () => {
  beforeEach(createShops);
  afterEach(removeShops);

  it('restores a copied folder and a backup file of the last release, and leaves the data of a moved shop alone', async () => {
    const former = join(buildRelease(lastRelease), 'bootstrap/cli.mjs');
    expect((await tristate(shop.upArguments, former)).exitCode).toBe(0);
    const hasEarliest = await order(shop);
    const formerFile = join(folder, 'former.backup');
    expect((await tristate(backupArguments(shop, formerFile), former)).exitCode).toBe(0);
    const hasFirst = await order(shop);
    await copyStoppedShop(shop, file);
    await shop.start();
    const hasSecond = await order(shop);
    await tristate(['down', '--state', shop.stateFolder]);
    renameSync(shop.stateFolder, other.stateFolder);

    await restore(shop, file);
    await other.start();
    expect([await hasFirst(shop), await hasSecond(shop), await hasSecond(other)]).toEqual([
      true,
      false,
      true,
    ]);
    await restore(shop, formerFile);
    expect([await hasEarliest(shop), await hasFirst(shop)]).toEqual([true, false]);
  });

  it('keeps the way back through interrupted restores, and says what to do at `up`', async () => {
    await shop.start();
    await backUp(shop, file);
    const hasOrder = await order(shop);
    const args = restoreArguments(shop, file, '--yes');
    await interruptAt(args, 'The downtime begins now', 'SIGKILL');
    await tristate(['down', '--state', shop.stateFolder]);
    await expect(shop.start()).rejects.toThrow('A restore was interrupted. To finish it');
    await interruptAt(args, '✓ PostgreSQL', 'SIGINT');

    const { stdout } = await tristate(args);
    expect(stdout).toContain('1 set of former data');
    expect(await hasOrder(shop)).toBe(false);
    const [, wayBack] = /with 1 order, is set aside. To return to it: npx tristate (.*)/.exec(stdout);
    expect((await tristate([...wayBack.split(' '), '--yes'])).exitCode).toBe(0);
    expect(await hasOrder(shop)).toBe(true);
  });

  it('backs up a stopped shop with a linked log, and completes a restore that was killed while it replaced the data', async () => {
    await shop.start();
    const hasFirst = await order(shop);
    await tristate(['down', '--state', shop.stateFolder]);
    const state = findStateFolder(shop.stateFolder);
    const [log, otherDisk] = ['postgres-1/pg_wal', 'other-disk'].map((name) =>
      join(dataFolderOf(state), name),
    );
    renameSync(log, otherDisk);
    symlinkSync(otherDisk, log);
    symlinkSync(join(folder, 'linked.backup'), file);
    expect((await backUp(shop, file)).secrets).toHaveLength(4);
    expect(lstatSync(file).isSymbolicLink()).toBe(true);
    rmSync(log);
    mkdirSync(log);
    await expectRefusal(backupArguments(shop, file), 'the data of postgres-1 cannot be opened');
    renameSync(otherDisk, log);
    // A kill has left the only server in the folder that was to be set aside.
    const aside = join(replacementOf(state), 'aside-killed');
    for (const path of [`${aside}/data`, `${aside}/secrets`]) mkdirSync(path, { recursive: true });
    renameSync(join(dataFolderOf(state), 'postgres-1'), `${aside}/data/postgres-1`);
    await expect(shop.start()).rejects.toThrow('was interrupted');

    await restore(shop, file);
    expect(await hasFirst(shop)).toBe(true);
    expect((await restore(shop, join(dataFolderOf(state), 'aside-killed'))).orders).toBe(1);
  });
});
