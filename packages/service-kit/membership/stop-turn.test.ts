import { describe, expect, it } from '@jest/globals';
import { isNameGone, Replacements } from './stop-turn.js';

const services = ['account', 'inventory', 'shipping', 'order', 'coordinator', 'database-failover'];
const all = services.flatMap((service) => [`${service}-1`, `${service}-2`]);
const viewWithout = (...absent) => ({
  members: all.filter((name) => !absent.includes(name)).map((name) => ({ name, state: 'alive' })),
});

const viewWithLeaving = (names) => ({
  members: all.map((name) => ({
    name,
    service: name.slice(0, -2),
    state: names.includes(name) ? 'leaving' : 'alive',
  })),
});

function calmShop() {
  const replacements = new Replacements();
  replacements.observe(viewWithout(), -60_000);
  return replacements;
}

/** Plays an upgrade in virtual time, as the StatefulSets drive it. Returns the time at which each pod has stopped. */
function upgrade({ startMs, viewDelayMs }) {
  const probeMs = 3_000;
  const replacements = calmShop();
  const askedAtMs = new Map(services.map((service) => [`${service}-2`, 0]));
  const stoppedAtMs = new Map();
  for (let nowMs = 0; nowMs < 900_000; nowMs += 100) {
    const absent = [...stoppedAtMs].filter(
      ([, atMs]) => nowMs >= atMs + viewDelayMs && nowMs < atMs + startMs,
    );
    replacements.observe(viewWithout(...absent.map(([name]) => name)), nowMs);
    for (const [name, atMs] of askedAtMs) {
      if (stoppedAtMs.has(name) || nowMs < replacements.turnAtMs(name.slice(0, -2), atMs)) continue;
      stoppedAtMs.set(name, nowMs);
      if (name.endsWith('-2')) askedAtMs.set(name.replace('-2', '-1'), nowMs + startMs + probeMs);
    }
  }
  return [...stoppedAtMs.values()];
}
const minGapOf = (timesMs) => Math.min(...timesMs.slice(1).map((atMs, index) => atMs - timesMs[index]));

describe('the turn to stop', () => {
  it.each([3_000, 10_000, 25_000])('replaces one pod at a time if a pod needs %i ms', (startMs) => {
    const timesMs = upgrade({ startMs, viewDelayMs: 300 });
    expect(timesMs).toHaveLength(all.length);
    expect(minGapOf(timesMs)).toBeGreaterThan(startMs);
  });

  it('goes on, one pod at a time, if no successor ever starts', () => {
    const timesMs = upgrade({ startMs: Infinity, viewDelayMs: 300 });
    expect(timesMs).toHaveLength(services.length);
    expect(minGapOf(timesMs)).toBeGreaterThan(30_000);
  });

  it('comes at once for account in a calm shop, also long after a member was removed', () => {
    const replacements = calmShop();
    replacements.observe(viewWithout('order-2'), -40_000);
    expect([replacements.turnAtMs('account', 0), replacements.turnAtMs('order', 0)]).toEqual([0, 2_000]);
  });

  it.each([
    ['both instances of account', ['account-1', 'account-2'], true],
    ['one instance each of two services', ['account-2', 'inventory-2'], false],
    ['both instances of an added service', ['shipping-1', 'shipping-2'], false],
  ])('after the end of %s (%j), comes at once: %s', (_, names, isAtOnce) => {
    const replacements = calmShop();
    replacements.observe(viewWithLeaving(names), 100);
    // The control plane may stop next.
    replacements.observe(undefined, 200);
    expect(replacements.turnAtMs('order', 0) === 0).toBe(isAtOnce);
  });

  it('comes at once in a shop with single instances only after two services have ended', () => {
    const replacements = calmShop();
    const removed = services.map((service) => `${service}-2`);
    replacements.observe(viewWithLeaving(removed), -50_000);
    replacements.observe(viewWithLeaving([...removed, 'account-1']), 0);
    expect(replacements.turnAtMs('order', 0)).toBeGreaterThan(30_000);
    replacements.observe(viewWithLeaving([...removed, 'account-1', 'inventory-1']), 34_000);
    expect(replacements.turnAtMs('order', 0)).toBe(0);
  });

  it('waits for an unavailable control plane, but not for ever', () => {
    const replacements = calmShop();
    for (const nowMs of [0, 10_000]) replacements.observe(undefined, nowMs);
    expect(replacements.turnAtMs('account', 0)).toBe(30_000);
    replacements.observe(viewWithout(), 11_000);
    expect(replacements.turnAtMs('account', 0)).toBe(17_000);
  });
});

it.each([
  ['ENOTFOUND', true],
  ['EAI_AGAIN', false],
])('takes the DNS error %s for a deleted Service: %s', async (code, isGone) => {
  const lookUp = () => Promise.reject(Object.assign(new Error('getaddrinfo'), { code }));
  expect(await isNameGone('order-1.order', lookUp)).toBe(isGone);
});
