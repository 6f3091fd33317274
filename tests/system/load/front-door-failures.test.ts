import { text } from 'node:stream/consumers';
import { describe, expect, it, jest } from '@jest/globals';
import { frontDoorStrategies } from '#protocols/balancing/strategy.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { FrontDoorForTest } from './front-door-for-test.js';

jest.setTimeout(60_000);

const slowPath = '/api/products/slow';

/**
 * Tests a real nginx without a control plane, as at stages 4 to 9. Each test waits for timeouts of 3 s, so the tests
 * run concurrently.
 */
describe.each(sampleOf(frontDoorStrategies, frontDoorStrategies.length))(
  'nginx with %s and three instances',
  (strategy) => {
    async function withDoor(work: (door: FrontDoorForTest, addresses: string[]) => Promise<void>) {
      const door = await FrontDoorForTest.start(3);
      try {
        await door.use(strategy);
        await work(
          door,
          door.servers().map(({ address }) => address),
        );
      } finally {
        await door.close();
      }
    }

    /**
     * Each client has its own account and IP address, so that the hash strategies use all instances. On macOS, all
     * clients share 127.0.0.1, the only loopback address there.
     */
    const client = (index: number) => ({
      authorization: `Bearer a.eyJzdWIiOi${`${index}`.padStart(50, '0')}`,
      from: `127.0.0.${process.platform === 'linux' ? index + 1 : 1}`,
    });
    const sum = (counts: number[]) => counts.reduce((all, count) => all + count);

    /**
     * Sends 30 slow reads, and resolves when nginx's first attempt at each read has timed out. nginx then considers
     * every instance to have failed.
     */
    async function failEverywhere(door: FrontDoorForTest) {
      let answered = 0;
      const slow = Array.from({ length: 30 }, (_, index) =>
        door.ask({ ...client(index), path: slowPath }).finally(() => (answered += 1)),
      );
      await door.until(() => door.asked + answered >= 60);
      return { ended: Promise.all(slow) };
    }

    it.concurrent('serves reads and writes while every instance is sometimes slow', () =>
      withDoor(async (door) => {
        const bodies: Promise<string>[] = [];
        door.ignores = (_, request) => {
          if (request.method === 'POST') bodies.push(text(request));
          return request.url === slowPath;
        };
        const { ended } = await failEverywhere(door);
        expect(sum(await door.spread(30, client))).toBe(30);
        expect(sum(await door.spread(10, () => ({ body: 'order' })))).toBe(10);
        expect(await Promise.all(bodies)).toEqual(Array(10).fill('order'));
        expect(new Set(await ended)).toEqual(new Set(['504']));
      }));

    it.concurrent('avoids a frozen instance, also while the others are sometimes slow', () =>
      withDoor(async (door, [frozen]) => {
        let lost = 0;
        door.ignores = (address, { url }) => {
          if (address === frozen && url !== slowPath) lost += 1;
          return address === frozen || url === slowPath;
        };
        const { ended } = await failEverywhere(door);
        expect(sum(await door.spread(60, client, 4))).toBe(60);
        // If nginx did not avoid the frozen instance, that instance would get 20 of the 60 requests.
        expect(lost).toBeLessThan(12);
        await ended;
      }));

    it.concurrent('avoids a killed instance while the others are sometimes slow', () =>
      withDoor(async (door) => {
        door.kill(0);
        door.ignores = (_, { url }) => url === slowPath;
        const { ended } = await failEverywhere(door);
        expect(sum(await door.spread(30, (index) => ({ ...client(index), body: 'order' }), 4))).toBe(30);
        await ended;
      }));

    it.concurrent('serves every request with the last living instance, and then answers 502', () =>
      withDoor(async (door) => {
        door.kill(0);
        door.kill(1);
        expect(await door.spread(30, (index) => ({ ...client(index), body: 'order' }))).toEqual([0, 0, 30]);
        door.kill(2);
        const response = await door.get('/api/products');
        expect([response.status, await response.json()]).toMatchObject([
          502,
          { code: 'upstream-unavailable' },
        ]);
      }));

    it.concurrent('never repeats a POST that an instance has received', () =>
      withDoor(async (door) => {
        door.areBroken = true;
        for (let sent = 1; sent <= 6; sent += 1)
          expect([await door.ask({ body: 'order' }), door.asked]).toEqual(['502', sent]);
      }));
  },
);
