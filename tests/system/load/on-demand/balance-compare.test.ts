// One of four back ends is killed under load. With nginx and with a balancing caller, no read may fail.
import { expect, jest, test } from '@jest/globals';
import { BackEnds } from '#labs/balancing/back-ends.js';
import { compareScenarios } from '#labs/balancing/compare-scenario.js';
import { NginxBalancer } from '#labs/balancing/nginx-balancer.js';
import { runCompare } from '#labs/balancing/run-compare.js';
import { clientAddress } from '#load/load-plan.js';

jest.setTimeout(60_000);

test('the crash of a back end causes retries and no errors, and the others take its share', async () => {
  const result = await runCompare({
    scenario: 'one-dead',
    strategies: ['round-robin', 'least-request'],
    rounds: 1,
    seconds: 2,
    rate: 80,
    seed: 1,
    emit: () => undefined,
    signal: new AbortController().signal,
  });
  expect(result.rows.map(({ side }) => side)).toEqual(['nginx', 'caller']);
  for (const { rounds, shares, requests, latency } of result.rows) {
    expect(rounds.map(({ errors }) => errors)).toEqual([{}]);
    expect([requests, sumOf(latency.counts)]).toEqual([160, 160]);
    expect(Object.keys(shares)).toEqual(['back-end-1', 'back-end-2', 'back-end-3', 'back-end-4']);
    expect(shares['back-end-4']).toBeLessThan(shares['back-end-1'] ?? 0);
  }
  const nginx = result.rows[0];
  expect(nginx?.retries).toBeGreaterThan(0);
});

test.each(['ip-hash', 'consistent-hash'] as const)(
  '%s tells the clients of the lab apart, although they share an address',
  async (strategy) => {
    const backEnds = await BackEnds.start(compareScenarios['one-dead'].backEnds.slice(0, 2));
    let balancer: NginxBalancer | undefined;
    try {
      balancer = await NginxBalancer.start(strategy, backEnds.servers());
      const url = `http://127.0.0.1:${balancer.port}/api/products/short-1-1ms`;
      const homeOf = async (_: unknown, client: number): Promise<string | null> =>
        (await fetch(url, { headers: { 'X-Forwarded-For': clientAddress(client) } })).headers.get(
          'x-served-by',
        );
      const homes = await Promise.all(Array.from({ length: 32 }, homeOf));
      expect(new Set(homes)).toEqual(new Set(backEnds.names));
      expect(await Promise.all(homes.map(homeOf))).toEqual(homes);
    } finally {
      await balancer?.close();
      await backEnds.close();
    }
  },
);

test('a comparison without any response has no winner', async () => {
  const options = {
    scenario: 'one-slow',
    strategies: ['round-robin'],
    rounds: 1,
    seconds: 0,
    rate: 1,
    seed: 1,
  } as const;
  const comparison = runCompare({ ...options, emit: () => undefined, signal: new AbortController().signal });
  await expect(comparison).rejects.toThrow('Nothing was measured: the load under round-robin');
});

function sumOf(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}
