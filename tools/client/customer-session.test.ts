import { randomUUID } from 'node:crypto';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { Problem } from '#contract/errors/problem.js';
import { CustomerSession } from './customer-session.js';
import { FrontDoorClient } from './front-door-client.js';
import { openAccount } from './open-account.js';

interface Reply {
  readonly status: number;
  readonly body: object;
  readonly headers?: Record<string, string>;
}

const confirmed = { status: 201, body: { id: 'an-order', status: 'CONFIRMED', totalMinor: 100 } };

let server: Server;
let frontDoor: FrontDoorClient;
/** The next replies to orders; undefined closes the connection instead. */
let replies: (Reply | undefined)[];
/** The headers of the orders. */
let orders: IncomingHttpHeaders[];
let logins: number;
let isSilent: boolean;

beforeEach(async () => {
  [replies, orders, logins, isSilent] = [[], [], 0, false];
  server = createServer((request, response) => {
    if (isSilent) return;
    let reply: Reply | undefined;
    if (request.url === '/api/accounts')
      reply = { status: 201, body: { id: randomUUID(), owner: 'ada', balanceMinor: 0 } };
    else if (request.url === '/api/tokens')
      reply = { status: 201, body: { token: `token-${(logins += 1)}` } };
    else {
      orders.push(request.headers);
      reply = replies.shift();
    }
    if (reply === undefined) request.socket.destroy();
    else response.writeHead(reply.status, reply.headers).end(JSON.stringify(reply.body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  frontDoor = new FrontDoorClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});

afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

describe('a customer', () => {
  const order = { items: [{ sku: 'MUG', quantity: 1 }] };

  it('waits for a pending order that has no total yet', async () => {
    replies = [{ status: 202, body: { id: 'an-order', status: 'PENDING', totalMinor: null } }, confirmed];
    const customer = await CustomerSession.open(frontDoor);
    const placed = await customer.placeOrder(order, { wait: true });
    expect(placed).toMatchObject({ outcome: 'CONFIRMED', id: 'an-order', totalMinor: 100 });
  });

  it('repeats an order under one key until the outcome is known', async () => {
    const gateway = { status: 504, body: {} };
    const overloaded = {
      status: 503,
      body: new Problem('overloaded').toDetails(),
      headers: { 'retry-after': '0' },
    };
    replies = [gateway, overloaded, confirmed];
    const customer = await CustomerSession.open(frontDoor);
    const placed = await customer.placeOrder(order);
    expect(placed).toMatchObject({ outcome: 'CONFIRMED', id: 'an-order', attempts: 3 });
    expect(orders.map((headers) => headers['idempotency-key'])).toEqual(
      Array.from({ length: 3 }, () => placed.idempotencyKey),
    );
  });

  it('reports an unknown outcome after the timeout', async () => {
    replies = [];
    const customer = await CustomerSession.open(frontDoor, { timeoutMs: 300 });
    expect(await customer.placeOrder(order)).toMatchObject({ outcome: 'UNKNOWN' });
  });

  const problem = (code): Reply => ({
    status: new Problem(code).httpStatus,
    body: new Problem(code).toDetails(),
  });

  it('repeats an order after an internal error, because the order may exist', async () => {
    replies = [problem('internal'), confirmed];
    const customer = await CustomerSession.open(frontDoor);
    expect(await customer.placeOrder(order)).toMatchObject({ outcome: 'CONFIRMED', attempts: 2 });
  });

  it.each([
    [[], 'FAILED'],
    [[problem('upstream-unavailable')], 'UNKNOWN'],
  ])('trusts a promise of no effect only for its own attempt: %#', async (earlier, outcome) => {
    // The pause that the shop asks for ends after the deadline.
    replies = [...earlier, { ...problem('no-primary'), headers: { 'retry-after': '60' } }];
    const customer = await CustomerSession.open(frontDoor);
    expect(await customer.placeOrder(order)).toMatchObject({
      outcome,
      cause: 'unavailable',
      code: 'no-primary',
    });
  });

  it('tells a connection that was never made from a connection that was lost', async () => {
    const call = { method: 'POST', path: '/api/orders' };
    expect(await frontDoor.call(call)).toMatchObject({ outcome: 'unknown', cause: 'connection-lost' });
    await new Promise((resolve) => server.close(resolve));
    for (const method of ['GET', 'POST'])
      expect(await frontDoor.call({ ...call, method })).toMatchObject({
        outcome: 'failure',
        cause: 'not-connected',
      });
  });

  it('gives up the login and the account at a shop that is silent', async () => {
    isSilent = true;
    const customer = { owner: 'ada', password: 'a password' };
    const noAnswer = expect.stringMatching(/no answer .* stop other programs, and try again/);
    await expect(openAccount(frontDoor, customer, 0, 100)).rejects.toMatchObject({
      message: noAnswer,
      answer: { cause: 'timeout' },
    });
    const session = new CustomerSession(frontDoor, customer, { timeoutMs: 100 });
    await expect(session.bearerToken()).rejects.toMatchObject({
      message: noAnswer,
      answer: { cause: 'timeout' },
    });
  }, 5_000);

  it('sends the session tokens of earlier responses, and begins a new session after a failover', async () => {
    const withToken = (token: string): Reply => ({ ...confirmed, headers: { 'x-session': token } });
    replies = [
      withToken('one'),
      { status: 409, body: new Problem('session-lost').toDetails() },
      withToken('two'),
      confirmed,
    ];
    const customer = await CustomerSession.open(frontDoor);
    for (let count = 0; count < 3; count++)
      expect((await customer.placeOrder(order)).outcome).toBe('CONFIRMED');
    expect(orders.map((headers) => headers['x-session'])).toEqual([undefined, 'one', undefined, 'two']);
  });

  it('logs in once for calls at the same time', async () => {
    replies = Array.from({ length: 4 }, () => confirmed);
    const customer = new CustomerSession(frontDoor, { owner: 'ada', password: 'a password' });
    await Promise.all(Array.from({ length: 4 }, () => customer.placeOrder(order)));
    expect(logins).toBe(1);
    expect(new Set(orders.map(({ authorization }) => authorization))).toEqual(new Set(['Bearer token-1']));
  });
});
