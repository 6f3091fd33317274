import { expect, jest, test } from '@jest/globals';
import { errorCodes } from '#contract/errors/codes.js';
import { classify } from '#contract/errors/outcome.js';
import { Failure } from './failure.js';
import { repairAll } from './repair-all.js';

/** Returns a fake shop with `count` damaged transactions. Each invariant check reports at most 1,000 of them. */
function newShop(count, beyondRepair = []) {
  const damaged = new Set(Array.from({ length: count }, (_, index) => `gid-${index}`));
  const invariants = async () => {
    const ok = damaged.size === 0;
    const gids = [...damaged].slice(0, 1_000);
    return { ok, laws: [{ name: 'every order is paid', ok, expected: '', actual: '', gids }] };
  };
  const repair = async (gid, isDryRun) => {
    if (beyondRepair.includes(gid)) return { gid, result: 'nothing-to-repair', detail: '' };
    if (!isDryRun) damaged.delete(gid);
    return { gid, result: 'committed', detail: '' };
  };
  const predictRepairs = (gids) => Promise.all(gids.map((gid) => repair(gid, true)));
  return { damaged, invariants, repair, predictRepairs };
}

test('repairs more transactions than one verdict lists', async () => {
  const shop = newShop(2_500);
  const { repairs, violated } = await repairAll(shop);
  expect([repairs.length, shop.damaged.size, violated]).toEqual([2_500, 0, []]);
});

test('tries each transaction once, and names the invariants that stay violated', async () => {
  const shop = newShop(3, ['gid-1']);
  const { repairs, violated } = await repairAll(shop);
  expect(repairs.map(({ gid }) => gid)).toEqual(['gid-0', 'gid-1', 'gid-2']);
  expect(violated).toEqual(['every order is paid']);
});

test('a dry run reports each repair, and leaves the damage', async () => {
  const shop = newShop(3);
  const { repairs } = await repairAll(shop, { isDryRun: true });
  expect([repairs.length, shop.damaged.size]).toEqual([3, 3]);
});

test('a dry run says if it has not predicted all repairs', async () => {
  const shop = newShop(1_001);
  const invariants = async () => {
    const { laws } = await shop.invariants();
    return { ok: false, laws: [{ ...laws[0], orders: 1_001 }] };
  };
  expect((await repairAll({ ...shop, invariants }, { isDryRun: true })).isPartial).toBe(true);
  expect((await repairAll(newShop(3), { isDryRun: true })).isPartial).toBe(false);
});

test.each([
  [['upstream-unavailable', undefined], 'committed'],
  [['upstream-unavailable', 'upstream-unavailable', 'upstream-unavailable'], 'failed'],
  [['repair-refused'], 'refused'],
  [['overloaded', 'repair-refused'], 'refused'],
  [['upstream-unavailable', 'repair-refused'], 'incomplete'],
  [['repair-incomplete'], 'incomplete'],
  [['unknown-transaction'], 'failed'],
])('with two retries, the failures %j end as %s', async (codes, result) => {
  const shop = newShop(1);
  let attempts = 0;
  const repair = async (gid, _isDryRun, isRetry) => {
    if (codes.length === attempts) return shop.repair(gid);
    const given = codes[attempts++];
    const code = isRetry && given === 'repair-refused' ? 'repair-incomplete' : given;
    const ending = code === undefined ? { loss: 'lost' } : { code, status: errorCodes[code].http };
    throw new Failure('why', { answer: { ...ending, ...classify(ending) } });
  };
  expect((await repairAll({ ...shop, repair }, { pausesMs: [0, 0] })).repairs).toMatchObject([{ result }]);
});

test.each([
  [1_000, 3],
  [150_000, 1],
])('a dry run that fails after %d ms has %d attempts, and announces each', async (tookMs, attempts) => {
  let nowMs = 0;
  const clock = jest.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const predictRepairs = async () => {
    nowMs += tookMs;
    throw new Failure('No response', { answer: { loss: 'lost', ...classify({ loss: 'lost' }) } });
  };
  const said = [];
  const options = { isDryRun: true, pausesMs: [0, 0], onProgress: (text) => said.push(text) };
  const ending = repairAll({ ...newShop(3), predictRepairs }, options).finally(() => clock.mockRestore());
  await expect(ending).rejects.toThrow('No response');
  expect(nowMs / tookMs).toBe(attempts);
  expect(said).toEqual([
    'Examining 3 transactions, for up to a minute.',
    ...Array(attempts - 1).fill('No response. Trying again.'),
  ]);
});
