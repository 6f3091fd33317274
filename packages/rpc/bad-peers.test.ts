import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { anyConversation, frame, sendAll } from './garbage-for-test.js';
import { writeHello } from './hello.js';
import { ServerForTest } from './server-for-test.js';

let shop: ServerForTest;
const inTime = { remainingMs: 10_000 };

beforeEach(async () => {
  shop = await ServerForTest.start();
});

afterEach(() => shop.close());

test('64 callers get their own replies through a proxy that cuts the stream into pieces of 1 to 7 bytes', async () => {
  let cuts = 0;
  const pipeInPieces = async (from: Socket, to: Socket): Promise<void> => {
    to.setNoDelay(true);
    for await (const chunk of from as AsyncIterable<Buffer>)
      for (let offset = 0; offset < chunk.length;) {
        const end = offset + 1 + ((cuts += 3) % 7);
        to.write(chunk.subarray(offset, end));
        // The next piece is a write of its own.
        await new Promise(setImmediate);
        offset = end;
      }
  };
  const ignore = (): void => undefined;
  const proxy = createServer((client) => {
    const server = connect(shop.port, '127.0.0.1');
    pipeInPieces(client, server).catch(ignore);
    pipeInPieces(server, client).catch(ignore);
  });
  proxy.listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const inventory = shop.connect({ port: (proxy.address() as AddressInfo).port });
  const callInTurn = async (_: unknown, caller: number): Promise<string[]> => {
    const wrong: string[] = [];
    for (let turn = 0; turn < 2; turn += 1) {
      const sku = `${caller}/${turn}`;
      const end = await inventory.quote({ skus: [sku] }, inTime);
      if (end.outcome !== 'success' || end.reply.prices[0]?.sku !== sku) wrong.push(sku);
    }
    return wrong;
  };
  expect((await Promise.all(Array.from({ length: 64 }, callInTurn))).flat()).toEqual([]);
  proxy.close();
});

const hello = frame(0, 0, writeHello({ name: 'raw', key: 'key for test' }));
const request = Buffer.from([0, 0, 0, 0, 255, 255, 0, 0]);

test.each([
  ['a frame of 2 GB', Buffer.from([0x77, 0x35, 0x94, 0, 1]), 'exceeds the limit'],
  ['another protocol', Buffer.from('GET / HTTP/1.1\r\n\r\n'), 'exceeds the limit'],
  ['an unknown kind', frame(99, 1), 'unknown kind'],
  ['a request before the introduction', frame(1, 1, request), 'did not introduce itself'],
  ['an introduction that is no JSON', frame(0, 0, Buffer.from('{')), 'JSON'],
  ['another version', frame(0, 0, Buffer.from('{"version":2}')), 'version 1'],
  ['a wrong key', frame(0, 0, writeHello({ name: 'raw', key: 'guessed' })), 'unknown key'],
  [
    'a method that does not exist',
    Buffer.concat([hello, frame(1, 1, Buffer.concat([Buffer.alloc(6, 7), Buffer.alloc(2)]))]),
    'invalid',
  ],
  ['an id that is in use', Buffer.concat([hello, frame(1, 1, request), frame(1, 1, request)]), 'invalid'],
  ['an empty frame', Buffer.alloc(4), 'bounds'],
])('%s ends its connection and nothing else', async (_name, bytes, reason) => {
  const inventory = shop.connect();
  await inventory.quote({ skus: [] }, inTime);
  const peer = connect(shop.port, '127.0.0.1').on('error', () => undefined);
  peer.resume().write(bytes);
  await once(peer, 'close');
  expect(shop.errors.map(String).join()).toContain(reason);
  expect(await inventory.quote({ skus: ['tea'] }, inTime)).toMatchObject({ outcome: 'success' });
});

test('whatever a client sends, others are served', async () => {
  const inventory = shop.connect();
  await fc.assert(
    fc.property(anyConversation('key for test'), async (chunks) => {
      await sendAll(shop.port, chunks);
      expect(await inventory.quote({ skus: ['tea'] }, inTime)).toMatchObject({ outcome: 'success' });
    }),
    { numRuns: 200 },
  );
});

test('peers without a key get no memory for long frames', async () => {
  const begin = [Buffer.from([0, 0xf, 0xff, 0xff]), Buffer.alloc(60_000)];
  await Promise.all(Array.from({ length: 50 }, () => sendAll(shop.port, begin)));
  expect(shop.errors.map(String).filter((text) => text.includes('exceeds the limit'))).toHaveLength(50);
});

test('the call of a client with a wrong key is reported as not begun', async () => {
  expect(await shop.connect({ key: 'guessed' }).quote({ skus: [] }, inTime)).toEqual({
    outcome: 'failure',
    code: 'unauthenticated',
    hasBegun: false,
  });
});

test('a peer that never reads costs little memory, and then its connection', async () => {
  await shop.close();
  const skus = ['x'.repeat(100_000)];
  shop = await ServerForTest.start(() => ({ prices: [{ sku: skus[0] ?? '', priceMinor: 1 }] }), {
    maxRunning: 64,
    pingAfterMs: 200,
  });
  const peer = connect(shop.port, '127.0.0.1').on('error', () => undefined);
  peer.pause().write(hello);
  const before = process.memoryUsage().rss;
  // Replies of 1 GB.
  for (let id = 1; id <= 10_000; id += 1) peer.write(frame(1, id, request));
  let maxRss = 0;
  const watch = setInterval(() => (maxRss = Math.max(maxRss, process.memoryUsage().rss)), 10);
  while (shop.errors.length === 0) await new Promise((resolve) => setTimeout(resolve, 10));
  clearInterval(watch);
  expect(shop.errors.map(String).join()).toContain('silent');
  expect((maxRss - before) / 1024 / 1024).toBeLessThan(60);
  peer.destroy();
});
