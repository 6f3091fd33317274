import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { hasKeepAliveMinimum } from '#launcher/servers/nginx.js';
import { findServer } from '#launcher/system/find-server.js';
import { itIf } from '../../support/run/it-if.js';
import { FrontDoorForTest } from './front-door-for-test.js';

const stalledCount = 5_000;
const order = 'POST /api/orders HTTP/1.1\r\nHost: shop\r\n';
const page = 'GET /api/products/a HTTP/1.1\r\nHost: shop\r\n';

let door: FrontDoorForTest;
const sockets: Socket[] = [];

beforeEach(async () => {
  door = await FrontDoorForTest.start(2, { enabled: true, ordersInFlight: 72, readsInFlight: 96 });
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await door.close();
});

async function send(text: string, localAddress = '127.0.0.1'): Promise<Socket> {
  const socket = connect({ port: door.port, host: '127.0.0.1', localAddress }).on('error', () => undefined);
  sockets.push(socket);
  await once(socket, 'connect');
  socket.write(text);
  return socket;
}

/** `limit_conn` then has 44 places for reads, 6 for large pages, and 12 for orders. The reads have a reserve of 4. */
async function useSmallLimits(): Promise<void> {
  await door.close();
  door = await FrontDoorForTest.start(2, { enabled: true, ordersInFlight: 4, readsInFlight: 4 });
}

/** Sends 50 orders and 50 reads. */
async function countServed(): Promise<number> {
  const orders = await door.spread(50, () => ({ path: '/api/orders', body: '{}' }));
  return [...orders, ...(await door.spread(50))].reduce((sum, count) => sum + count);
}

it.each([
  ['their headers', order],
  ['the body of an order', `${order}Content-Length: 100\r\n\r\n{`],
  ['a chunked body', `${order}Transfer-Encoding: chunked\r\n\r\n5\r\n{`],
  ['a body that they announce with Expect', `${order}Content-Length: 100\r\nExpect: 100-continue\r\n\r\n`],
  ['the body of a GET', `${page}Content-Length: 100\r\n\r\n{`],
])('serves orders and pages while 5,000 clients stall in %s', async (_, text) => {
  for (let count = 0; count < stalledCount; count += 1) await send(text);
  expect(await countServed()).toBe(100);
});

it('still rejects the complete orders above the limit', async () => {
  const limit = 2 * 2 * 72;
  const release = door.hold();
  const held = Array.from({ length: limit }, () => door.ask({ path: '/api/orders', body: '{}' }));
  await door.until(() => door.asked === limit);
  expect(await door.ask({ path: '/api/orders', body: '{}' })).toBe('503');
  release();
  expect(await Promise.all(held)).not.toContain('503');
});

const logIn = (header = ''): string =>
  `POST /api/tokens HTTP/1.1\r\nHost: shop\r\n${header}Content-Length: 2\r\n\r\n{}`;
const replyTo = async (text: string, from?: string): Promise<string> =>
  String(await once(await send(text, from), 'data'));

/** Sends log-ins that the instances never answer, and waits until they have arrived. */
async function floodLogIns(count: number, from?: string): Promise<void> {
  door.ignores = (_, { headers }) => headers['x-flood'] !== undefined;
  const before = door.asked;
  for (let sent = 0; sent < count; sent += 1) await send(logIn('X-Flood: 1\r\n'), from);
  await door.until(() => door.asked === before + count);
}

it('rejects a flood of log-ins with a problem document, and still passes on orders and returning customers', async () => {
  await floodLogIns(50);
  expect(await replyTo(logIn())).toMatch(/^HTTP.1.1 503 [^]*"overloaded"/);
  for (const proof of ['Cookie: theme=dark; tristate-device=a.b', 'Authorization: Bearer a'])
    expect(await replyTo(logIn(`${proof}\r\n`))).toMatch(/^HTTP.1.1 200/);
  expect(await countServed()).toBe(100);
});

// macOS has only one loopback address.
itIf(process.platform === 'linux')('lets one address take half of the places for log-ins', async () => {
  await floodLogIns(50);
  expect(await replyTo(logIn(), '127.0.0.2')).toMatch(/^HTTP.1.1 200/);
  await floodLogIns(50, '127.0.0.2');
  expect(await replyTo(logIn(), '127.0.0.3')).toMatch(/^HTTP.1.1 503/);
});

it('serves orders and pages while a flood of large pages hangs in the instances', async () => {
  await useSmallLimits();
  door.ignores = (_, { url }) => url?.endsWith('pageSize=100') === true;
  const large = 'GET /api/products?page=2&pageSize=100 HTTP/1.1\r\nHost: shop\r\n\r\n';
  const passedOn = 6 + 4;
  for (let count = 0; count < passedOn; count += 1) await send(large);
  await door.until(() => door.asked === passedOn);
  expect(await replyTo(large)).toMatch(/^HTTP.1.1 503/);
  expect(await replyTo(large.replace('100', '20'))).toMatch(/^HTTP.1.1 200/);
  expect(await countServed()).toBe(100);
});

it('rejects with a problem document also while connections are being closed for a reload', async () => {
  await useSmallLimits();
  door.beginClosing();
  door.hold();
  const docs = 'GET /api/docs HTTP/1.1\r\nHost: shop\r\n\r\n';
  // The documentation has no reserve.
  const limit = 44;
  for (let count = 0; count < limit; count += 1) await send(docs);
  await door.until(() => door.asked === limit);
  expect(await replyTo(docs)).toMatch(/^HTTP.1.1 503 [^]*"overloaded"/);
});

it('rejects a chunked body that is too large with a problem document', async () => {
  const socket = await send(`${order}Transfer-Encoding: chunked\r\n\r\n20000\r\n${'x'.repeat(0x20000)}`);
  expect(String(await once(socket, 'data'))).toContain('body-too-large');
});

it.each([
  ['a page', `${page}\r\n`],
  ['the response to an order', `${order}Content-Length: 2\r\n\r\n{}`],
])('serves orders and pages while clients that do not read %s hold all places', async (_, text) => {
  await useSmallLimits();
  // More than the sockets take, and less than the buffers of nginx.
  door.paddingBytes = 250_000;
  for (let count = 1; count <= 60; count += 1) await once(await send(text), 'readable');
  door.paddingBytes = 0;
  expect(await countServed()).toBe(100);
});

it('logs a failed attempt at an instance, but neither a rejection nor the reading of a body', async () => {
  const release = door.hold();
  const held = Array.from({ length: 289 }, () => door.ask({ path: '/api/orders', body: '{}' }));
  expect(await Promise.race(held)).toBe('503');
  release();
  await Promise.all(held);
  door.kill(0);
  door.kill(1);
  expect(await door.ask()).toBe('502');
  await door.until(() => door.log.includes('connect() failed'));
  expect(door.log).not.toContain('no live upstreams');
});

(hasKeepAliveMinimum(findServer('nginx')) ? describe : describe.skip)('from nginx 1.27.4 on', () => {
  it('answers the next request of a connection after a reload, and then closes it', async () => {
    const healthz = 'GET /healthz HTTP/1.1\r\nHost: shop\r\n\r\n';
    const socket = await send(healthz);
    await once(socket, 'data');
    const closed = once(socket, 'close');
    await door.use('least-conn');
    socket.write(healthz);
    expect(String(await Promise.race([once(socket, 'data'), closed]))).toMatch(/200 OK[^]*Connection: close/);
  });
});
