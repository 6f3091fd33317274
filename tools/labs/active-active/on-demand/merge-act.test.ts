import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { performMerge } from '../merge-act.js';
import { RegionServers } from '../region-servers.js';

let servers: RegionServers;
beforeAll(async () => {
  servers = await RegionServers.start(() => undefined);
}, 60_000);
afterAll(() => servers.close());

/** The first region orders more than its share, so that the last pieces are in demand in both. */
const plan = { products: 3, pieces: 20, orders: 80, seed: 1, link: 'cut' } as const;

test('after a cut, each rule has its own losses', async () => {
  const remote = await performMerge(servers, { ...plan, rule: 'apply-remote' });
  expect(remote).toMatchObject({ equalAfterMs: null });
  expect(remote.forgotten).toBeGreaterThan(0);

  const newest = await performMerge(servers, { ...plan, rule: 'newest' });
  expect(newest.equalAfterMs).not.toBeNull();
  expect(newest.forgotten).toBeGreaterThan(0);

  const deltas = await performMerge(servers, { ...plan, rule: 'deltas' });
  expect(deltas).toMatchObject({ forgotten: 0 });
  expect(deltas.soldTwice).toBeGreaterThan(0);

  const shares = await performMerge(servers, { ...plan, rule: 'shares' });
  expect(shares).toMatchObject({ forgotten: 0, soldTwice: 0 });
  expect(shares.rejected).toBeGreaterThan(0);
}, 120_000);
