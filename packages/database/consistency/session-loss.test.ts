import { beforeEach, describe, expect, it } from '@jest/globals';
import { ClientModel, ShopModel } from './shop-for-test.js';

let shop: ShopModel;
let client: ClientModel;

beforeEach(() => {
  shop = new ShopModel();
  client = new ClientModel();
});

/** Promotes a replica that has exactly the log of the moment of this call. */
function planFailover(): () => void {
  const replica = shop.cluster.replicaAt(0);
  shop.cluster.replay(replica, 9, true);
  return () => shop.cluster.promote(replica);
}

describe('a synchronous failover', () => {
  beforeEach(() => {
    shop.cluster.synchronous = 'flush';
  });

  it('keeps a session that has seen a position beyond the last commit', async () => {
    await shop.write(client);
    const failOver = planFailover();
    shop.cluster.writeOtherWal();
    await shop.read(client, 'strong');
    failOver();
    expect(await shop.read(client, 'causal')).toMatchObject({ version: 1 });
  });

  it('keeps a session whose write has an unknown position', async () => {
    await shop.write(client, () => (shop.cluster.primary = undefined));
    planFailover()();
    expect(await shop.read(client, 'read-your-writes')).toMatchObject({ version: 1 });
  });
});

it('keeps a session that has seen a replica beyond the flushed log of the primary', async () => {
  await shop.write(client);
  shop.cluster.writeOtherWal();
  shop.cluster.unflushed = 10n;
  for (const server of shop.cluster.servers) shop.cluster.replay(server, 9, false);
  await shop.read(client, 'monotonic');
  expect(await shop.read(client, 'read-your-writes')).toMatchObject({ version: 1 });
});

it('accepts a write with a key from a lost session, and reports the loss to the next read', async () => {
  client.sendsKeys = true;
  const failOver = planFailover();
  await shop.write(client);
  failOver();
  expect(await shop.write(client)).toMatchObject({ version: 2 });
  expect(await shop.read(client, 'eventual')).toMatchObject({ code: 'session-lost' });
});

it('counts the effects of a transaction as writes of the session that has polled its outcome', async () => {
  await shop.write(client);
  for (const server of shop.cluster.servers) shop.cluster.replay(server, 9, true);
  const finished = shop.cluster.write();
  await shop.poll(client);
  expect(await shop.read(client, 'read-your-writes')).toMatchObject({ version: finished });
});

it('keeps a session without replicas away from the cache, which cannot tell whether it has the write', async () => {
  shop = new ShopModel(0);
  expect(await shop.mayUseCache(client, 'read-your-writes')).toBe(true);
  await shop.write(client);
  expect(await shop.mayUseCache(client, 'read-your-writes')).toBe(false);
  expect(await shop.mayUseCache(client, 'causal')).toBe(false);
  expect(await shop.mayUseCache(client, 'eventual')).toBe(true);
});
