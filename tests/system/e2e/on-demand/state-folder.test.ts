import { renameSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { killTree } from '#launcher/system/freeze-tree.js';
import { listSegments } from '#launcher/postgres/shared-memory.js';
import { requireRun } from '#launcher/state/require-run.js';
import { expectGone, expectOpen } from '../launched-shops.js';
import { isRunning, TestShop, tristate } from '../shop.js';
import { Customer } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(300_000);

describe('a shop with replicas', () => {
  let shop: TestShop;
  beforeEach(async () => {
    shop = await TestShop.create(5);
    await shop.start();
  });
  afterEach(() => shop.remove());

  const down = (): ReturnType<typeof tristate> => tristate(['down', '--state', shop.stateFolder]);
  const segmentsOf = async (pids: number[]): Promise<unknown[]> =>
    (await listSegments()).filter(({ creatorPid }) => pids.includes(creatorPid));

  it('keeps running while its state folder is moved, stops with `down`, and keeps its data', async () => {
    const customer = await Customer.open(shop.url, 321);
    const pids = await shop.pids();
    const moved = `${shop.stateFolder}-moved`;
    renameSync(shop.stateFolder, moved);
    try {
      await waitUntil('the notice of the move', 60_000, async () => {
        const { stderr } = await tristate(['status', '--state', shop.stateFolder]);
        return stderr.includes('was moved') ? true : undefined;
      });
      await expectOpen(shop);
      expect(await down()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('is stopped') });
      expect(pids.filter(isRunning)).toEqual([]);
    } finally {
      renameSync(moved, shop.stateFolder);
    }
    await shop.start();
    expect(await customer.balanceMinor()).toBe(321);
  });

  it('leaves no process and no shared memory after a killed primary and the deletion of its state folder', async () => {
    const { processes } = requireRun(shop.stateFolder).run;
    const [primary] = processes.filter(({ name }) => name === 'postgres-1');
    const pids = await shop.pids();
    expect(await segmentsOf(pids)).toHaveLength(3);
    killTree(primary);
    await waitUntil('the removal of the segment', 60_000, async () =>
      (await segmentsOf([primary.pid])).length === 0 ? true : undefined,
    );
    rmSync(shop.stateFolder, { recursive: true, force: true, maxRetries: 5 });
    expect(await down()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('was deleted') });
    await expectGone(pids);
    expect(await segmentsOf(pids)).toEqual([]);
  });
});
