import { describe, expect, it } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { describeFaults } from '../e2e/faults.js';
import { useShop, type TestShop } from '../e2e/shop.js';
import { waitUntil } from '../e2e/wait-until.js';
import { describeFailover } from './failover.js';
import { describeFailpoints } from './failpoints.js';
import { describeKills } from './kill-each.js';
import { brokenInvariants } from './run-case.js';
import { describeTransferFaults } from './transfers.js';

/** One shop of stage 10 for all that it must survive. Each group ends with a whole shop, so that a failure names its group. */
describe('a shop of stage 10', () => {
  // With the timeouts of production, since failover is a subject here.
  const shop = useShop(10, { settings: [] });

  describe('with faults that are added and cleared', () => {
    describeFaults(shop);
    it('is whole again', () => expectWhole(shop()));
  });

  describe('with a fault at a failpoint while orders come in', () => {
    describeFailpoints(shop);
    it('is whole again', () => expectWhole(shop()));
  });

  describe('with transfers', () => {
    describeTransferFaults(shop);
    it('is whole again', () => expectWhole(shop()));
  });

  describe('of which a process is killed while orders come in', () => {
    describeKills(shop, ['coordinator-1', 'nginx', 'the primary']);
    it('is whole again', () => expectWhole(shop()));
  });

  // The kill of a primary is above.
  describe('whose primary is lost while orders come in', () => describeFailover(shop, ['pause']));
});

const WHOLE_MS = 30_000;

async function expectWhole(shop: TestShop): Promise<void> {
  const control = new ControlClient(new FrontDoorClient(shop.url), shop.adminToken);
  await waitUntil('a shop whose processes are all ready', WHOLE_MS, async () => {
    const { processes } = await shop.status();
    return processes.every(({ state }) => state === 'ready') ? true : undefined;
  });
  await control.faults.clearAll();
  expect(await brokenInvariants(control)).toEqual([]);
}
