import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { clientStrategies, type ClientStrategy } from '#protocols/balancing/strategy.js';
import { BalancedServicesForTest } from '../balanced-services-for-test.js';

jest.setTimeout(60_000);

/**
 * Real gRPC between this process and three servers in it: choice of the instance, and behaviour without a
 * response.
 */
describe('calls to a service with three instances', () => {
  let shop: BalancedServicesForTest;
  beforeEach(async () => {
    shop = await BalancedServicesForTest.start(3);
  });
  afterEach(() => shop.close());

  const spread = async (
    strategy: ClientStrategy,
    calls = 60,
    key?: (call: number) => string,
  ): Promise<number[]> => {
    await shop.use({ strategy });
    const before = shop.servers.map(({ asked }) => asked);
    const settings = (call: number) => (key === undefined ? {} : { key: key(call) });
    for (let call = 0; call < calls; call += 1) expect(await shop.call(settings(call))).toBe('success');
    return shop.servers.map(({ asked }, index) => asked - (before[index] ?? 0));
  };

  it('use every strategy of grpc-js', async () => {
    expect(await spread('round-robin')).toEqual([20, 20, 20]);
    await shop.use({ weights: [100, 200, 300] });
    expect(await spread('weighted')).toEqual([10, 20, 30]);
    await shop.use({ weights: [100, 100, 100] });
    // Sequential calls, so that all instances have the same load.
    expect(await spread('least-conn')).toEqual([20, 20, 20]);
    expect(await spread('least-request')).toEqual([20, 20, 20]);
    expect((await spread('ip-hash')).filter((count) => count > 0)).toEqual([60]);
    expect((await spread('consistent-hash', 60, () => 'one sku')).filter((count) => count > 0)).toEqual([60]);
    expect(Math.min(...(await spread('consistent-hash', 60, (call) => `sku ${call}`)))).toBeGreaterThan(5);
    for (const strategy of ['random-two', 'ewma'] as const) {
      expect((await spread(strategy)).filter((count) => count > 0).length).toBeGreaterThan(1);
    }
  });

  it('succeed during changes of strategy, weights and instances', async () => {
    let isDone = false;
    const outcomes = new Map<string, number>();
    const callers = Array.from({ length: 8 }, async () => {
      while (!isDone) {
        const outcome = await shop.call();
        outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
      }
    });
    for (const strategy of clientStrategies) {
      for (const weights of [
        [100, 100, 100],
        [100, 25],
        [100, 50, 1_000],
      ]) {
        await shop.use({ strategy, weights });
        const { asked } = shop;
        await shop.until(() => shop.asked > asked + 50);
      }
    }
    isDone = true;
    await Promise.all(callers);
    expect([...outcomes.keys()]).toEqual(['success']);
  });

  it('use the last known instances if the view has none', async () => {
    await shop.call();
    await shop.use({ weights: [] });
    expect(await shop.call()).toBe('success');
  });

  it('are retried once on another instance only if they are reads', async () => {
    await shop.earn(100);
    shop.servers[0]?.behave('silent');
    const asked = shop.servers[0]?.asked ?? 0;
    const outcomes = [];
    while ((shop.servers[0]?.asked ?? 0) < asked + 2) {
      outcomes.push(await shop.call({ idempotent: true, firstTryShare: 0.2 }, 1_000));
    }
    expect(new Set(outcomes)).toEqual(new Set(['success']));
    while ((shop.servers[0]?.asked ?? 0) < asked + 3) outcomes.push(await shop.call({}, 200));
    expect(outcomes.at(-1)).toBe('timeout');
  });

  it('are retried for at most a tenth of the requests in an outage, and then stop for a while', async () => {
    await shop.earn(300);
    for (const server of shop.servers) server.behave('unavailable');
    const before = shop.asked;
    const calls = 1_000;
    for (let call = 0; call < calls; call += 1) expect(await shop.call({ idempotent: true })).toBe('timeout');
    const retries = await shop.retries();
    expect(retries).toBeGreaterThan(0);
    expect(retries).toBeLessThanOrEqual(calls * 0.1);
    // Five failures open the circuit of an instance. A single call tests it at intervals.
    expect(shop.asked - before).toBeLessThan(calls / 2);
    for (const server of shop.servers) server.behave('well');
    await shop.until(async () => (await shop.call()) === 'success');
  });

  it('avoid an instance that does not respond, and return to it when it does', async () => {
    const brokenAtMs = performance.now();
    shop.servers[1]?.behave('unavailable');
    await shop.until(async () => (await shop.call()) !== 'success');
    for (let call = 0; call < 30; call += 1) await shop.call();
    const asked = shop.servers[1]?.asked ?? 0;
    let failed = 0;
    for (let call = 0; call < 30; call += 1) if ((await shop.call()) !== 'success') failed += 1;
    // The open circuit lets one call through after 0.5 s, and then at doubling intervals. Only these may fail.
    const maxTrials = Math.floor(Math.log2((performance.now() - brokenAtMs) / 500 + 1));
    expect(failed).toBeLessThanOrEqual(maxTrials);
    expect(shop.servers[1]?.asked).toBe(asked + failed);
    shop.servers[1]?.behave('well');
    await shop.until(async () => {
      await shop.call();
      return (shop.servers[1]?.asked ?? 0) > asked + 5;
    });
  });

  it('treat a rejection as a response: it causes no retry, and opens no circuit', async () => {
    await shop.earn(100);
    for (const server of shop.servers) server.behave('overloaded');
    const before = shop.asked;
    for (let call = 0; call < 50; call += 1) expect(await shop.call({ idempotent: true })).toBe('failure');
    expect(shop.asked - before).toBe(50);
  });

  it('forward the deadline of their caller', async () => {
    const leftMs = await shop.leftOfOnwardCall({ callersMs: 500, ownMs: 60_000 });
    expect(leftMs).toBeGreaterThan(0);
    expect(leftMs).toBeLessThanOrEqual(500);
  });
});
