import { describe } from '@jest/globals';
import { describeFaults } from '../../e2e/faults.js';
import { useShop } from '../../e2e/shop.js';
import { describeFailpoints } from '../failpoints.js';
import { describeKills } from '../kill-each.js';

/** The cases of `crash/shop.test.ts` that depend on the messages between the services. */
describe('a shop of stage 10 whose services call each other over the RPC', () => {
  const shop = useShop(10, { transport: 'rpc' });
  describe('with faults that are added and cleared', () => describeFaults(shop));
  describe('with a fault at a failpoint while orders come in', () => describeFailpoints(shop));
  describe('of which a process is killed while orders come in', () => {
    describeKills(shop, ['coordinator-1', 'account-1', 'control-plane', 'order-1']);
  });
});
