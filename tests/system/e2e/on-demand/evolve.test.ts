import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { buildRelease } from '../../releases/build-release.js';
import { correctBooks, EvolvingShop } from '../evolving-shop.js';
import { ShopClient } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(600_000);

const evolving = new EvolvingShop();

beforeAll(async () => {
  await evolving.start(1, join(buildRelease('350614b3'), 'bootstrap/cli.mjs'));
  await waitUntil('some orders', 60_000, () => evolving.customers.confirmed.length > 3 || undefined);
}, 600_000);
afterAll(async () => {
  await evolving.remove();
}, 120_000);

it('opens the folder of an earlier release, and closes the shop for the steps without a balancer', async () => {
  await evolving.down();
  expect(await evolving.up()).toContain('Stage 1 opens the database shop');
  const run = await evolving.evolve('--to', '4');
  expect(run).toMatchObject({ exitCode: 0, stage: 4, steps: Array(3).fill({ method: 'stop-and-copy' }) });
  expect(evolving.customers.firstAttempts.failures).not.toEqual([]);
});

it('removes the replicas of a step that fails', async () => {
  const run = await evolving.evolve('--to', '5', '--fault', 'evolve.pause.after=error');
  expect(run).toMatchObject({ exitCode: 1, state: 'failed', stage: 4 });
  expect(await evolving.sql('postgres', 'SELECT slot_name FROM pg_replication_slots')).toEqual([]);
  expect(await evolving.leftOvers()).toEqual([]);
});

it('reaches stage 10 by both methods, with all orders', async () => {
  expect(await evolving.evolve('--to', '7')).toMatchObject({ exitCode: 0, stage: 7 });
  expect(await evolving.evolve('--to', '8', '--method', 'stop-and-copy')).toMatchObject({
    exitCode: 0,
    stage: 8,
  });
  expect(await evolving.evolve('--to', '10')).toMatchObject({
    exitCode: 0,
    stage: 10,
    invariants: { ok: true },
  });
  expect(await evolving.customers.audit()).toEqual(correctBooks);
  expect(await evolving.writableSides()).toEqual(['account']);
  expect(await evolving.leftOvers()).toEqual([]);
});

it('opens the old data read-only', async () => {
  await evolving.down();
  expect(await evolving.up()).toContain('read-only: `evolve` has moved this data to stage 10');
  const body = { owner: 'latecomer', password: 'a long password', openingBalanceMinor: 1 };
  expect(await new ShopClient(evolving.shop.url).call('POST', '/api/accounts', { body })).toMatchObject({
    status: 503,
    body: { detail: expect.stringContaining('moved to the databases of stage 8') },
  });
  expect((await evolving.evolve('--to', '2')).error).toContain('has moved to stage 10');
});
