import { afterEach, expect, test } from '@jest/globals';
import type { Message } from './messages.js';
import { Rejection } from './outcome.js';
import { echo, ServerForTest } from './server-for-test.js';

let shop: ServerForTest | undefined;

afterEach(async () => {
  await shop?.close();
  shop = undefined;
});

const inTime = { remainingMs: 60_000 };
const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

test('a reply is a success, a rejection a failure, and a crash an unknown outcome', async () => {
  shop = await ServerForTest.start((request, call) => {
    if (request.skus[0] === 'unknown') throw new Rejection('not-found');
    if (request.skus[0] === 'crash') throw new Error('the disk is full');
    return echo(request, call);
  });
  const inventory = shop.connect();
  expect(await inventory.quote({ skus: ['tea', '茶'] }, inTime)).toMatchObject({
    outcome: 'success',
    reply: { prices: [{ sku: 'tea' }, { sku: '茶' }] },
  });
  expect(await inventory.quote({ skus: ['unknown'] }, inTime)).toEqual({
    outcome: 'failure',
    code: 'not-found',
    hasBegun: true,
  });
  expect(await inventory.quote({ skus: ['crash'] }, inTime)).toEqual({
    outcome: 'timeout',
    reason: 'crashed',
  });
  expect(shop.errors.map(({ message }) => message)).toEqual(['the disk is full']);
});

test('await and console.log send nothing', async () => {
  const sent: Message[] = [];
  const inspect = () => [
    {
      write(context: { write(message: unknown): void }, message: Message) {
        sent.push(message);
        context.write(message);
      },
    },
  ];
  shop = await ServerForTest.start();
  const stub = shop.connect({ inspect });
  const same = await Promise.resolve(stub);
  expect(`${JSON.stringify(same)} ${Object.keys(same).join()}`).toBe('{} quote');
  expect(sent).toEqual([]);
  await same.quote({ skus: [] }, inTime);
  expect(sent.map(({ kind }) => kind)).toEqual(['hello', 'request']);
});

test('a callee that never started gives a failure at once', async () => {
  shop = await ServerForTest.start();
  const { port } = shop;
  await shop.close();
  // Longer than the test may take: the failure cannot come from the deadline.
  const patient = { ...inTime, remainingMs: 3_600_000 };
  expect(await shop.connect({ port }).quote({ skus: [] }, patient)).toMatchObject({
    outcome: 'failure',
    code: 'unreachable',
    hasBegun: false,
  });
  shop = undefined;
});

test('a call that ran into its deadline is cancelled, and one that waits never begins', async () => {
  const begun: string[] = [];
  let cancelled: Promise<unknown> = Promise.resolve();
  const running = async ({ skus }: { skus: string[] }, { signal }: { signal: AbortSignal }) => {
    begun.push(skus.join());
    cancelled = new Promise((resolve) => signal.addEventListener('abort', resolve));
    await cancelled;
    return { prices: [] };
  };
  shop = await ServerForTest.start(running, { maxRunning: 1 });
  const inventory = shop.connect();
  const first = inventory.quote({ skus: ['first'] }, { remainingMs: 1_500 });
  const second = inventory.quote({ skus: ['second'] }, { remainingMs: 50 });
  expect(await second).not.toMatchObject({ outcome: 'success' });
  expect(await first).toEqual({ outcome: 'timeout', reason: 'deadline' });
  await cancelled;
  expect(begun).toEqual(['first']);
});

test('under overload no rejected call has an effect, and no success lacks one', async () => {
  const effects = new Set<string>();
  const work = async ({ skus }: { skus: string[] }) => {
    effects.add(skus.join());
    await wait(10);
    return { prices: [] };
  };
  shop = await ServerForTest.start(work, { maxRunning: 2, maxWaiting: 100 });
  const inventory = shop.connect();
  await inventory.quote({ skus: [] }, inTime);
  const ends = await Promise.all(
    Array.from({ length: 200 }, async (_, number) => {
      const end = await inventory.quote({ skus: [`${number}`] }, inTime);
      return { ...end, hasEffect: effects.has(`${number}`) };
    }),
  );
  const failures = ends.filter(({ outcome }) => outcome === 'failure');
  const successes = ends.filter(({ outcome }) => outcome === 'success');
  // Two calls run and 100 wait: the server rejects all others.
  expect(failures.length).toBeGreaterThanOrEqual(98);
  expect(successes.length).toBeGreaterThan(0);
  expect(failures.filter(({ hasEffect }) => hasEffect)).toEqual([]);
  expect(successes.filter(({ hasEffect }) => !hasEffect)).toEqual([]);
});

test('a server that ends finishes its running call, and begins no other', async () => {
  const release = new EventTarget();
  let begin = (): void => undefined;
  const begun = new Promise<void>((resolve) => (begin = resolve));
  const running = async () => {
    begin();
    await new Promise((resolve) => release.addEventListener('release', resolve));
    return { prices: [] };
  };
  shop = await ServerForTest.start(running, { maxRunning: 1 });
  const inventory = shop.connect();
  const calls = [1, 2].map(() => inventory.quote({ skus: [] }, inTime));
  await begun;
  const closed = shop.server.close();
  expect(await calls[1]).toMatchObject({ outcome: 'failure', code: 'closing' });
  release.dispatchEvent(new Event('release'));
  expect(await calls[0]).toMatchObject({ outcome: 'success' });
  await closed;
  expect(await inventory.quote({ skus: [] }, inTime)).toMatchObject({ outcome: 'failure', hasBegun: false });
  shop = undefined;
});
