// The requests of the load tester's visitors, as a server with the routes of the shop receives them.
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { FrontDoorClient } from '#client/front-door-client.js';
import { repositoryRoot } from '#launcher/repository.js';
import { BackgroundVisitors } from '#load/traffic/background-visitors.js';

jest.setTimeout(60_000);

let server: Server;
let url: string;
let orders: { body: string; headers: IncomingHttpHeaders }[];
let accounts: number;
let logins: number;
let available: number;
let orderReply: [status: number, body: object];
let trustsCaller: boolean;

function reply(path: string, body: string, headers: IncomingHttpHeaders): [number, object] {
  if (path === '/api/tokens') return [201, { token: `token-${(logins += 1)}` }];
  if (path === '/api/accounts')
    return [201, { id: randomUUID(), owner: `${(accounts += 1)}`, balanceMinor: 0 }];
  if (path === '/api/orders') {
    orders.push({ body, headers });
    return orderReply;
  }
  const items = [{ sku: 'MUG', name: 'Blue mug', priceMinor: 100, available }];
  return [path.includes('absent') ? 404 : 200, { items, page: 1, pageSize: 100, total: 1 }];
}

beforeEach(async () => {
  [orders, accounts, logins, available, orderReply, trustsCaller] = [[], 0, 0, 1_000_000, [201, {}], true];
  server = createServer((request, response) => {
    void text(request).then((received) => {
      const [status, body] = reply(request.url ?? '', received, request.headers);
      const address = trustsCaller ? (request.headers['x-forwarded-for'] ?? '') : '172.18.0.1';
      response.writeHead(status, { 'X-Client-Address': address }).end(JSON.stringify(body));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterEach(() => {
  jest.restoreAllMocks();
  server.closeAllConnections();
  server.close();
});

/** Returns the output. The exit code also depends on the schedule, which a busy machine misses. */
function load(line: string): Promise<string> {
  const args = `bootstrap/cli.mjs load --url ${url} --scenario order --duration 300ms --warm-up 0 ${line}`;
  return new Promise((resolve) => {
    execFile(process.execPath, args.split(' '), { cwd: repositoryRoot }, (_, stdout, stderr) =>
      resolve(stdout + stderr),
    );
  });
}

const distinct = (read: (order: (typeof orders)[number]) => string) => [...new Set(orders.map(read))].sort();

describe('`load`', () => {
  test('sends the protocol, the consistency level and the headers, and reports no header', async () => {
    const output = await load(
      '--protocol 2PC --consistency strong --header X-Key:secret --header User-Agent:mine --json',
    );
    expect(distinct(({ body }) => body)).toEqual(['{"items":[{"sku":"MUG","quantity":1}],"protocol":"2pc"}']);
    for (const { headers } of orders)
      expect(headers).toMatchObject({ 'x-consistency': 'strong', 'x-key': 'secret', 'user-agent': 'mine' });
    expect(output).toContain('"confirmed": 60');
    expect(output).not.toMatch(/secret|token-|password/);
  });

  test('gives each client an address, whatever the number of accounts', async () => {
    expect(await load('--clients 4 --accounts 2')).toContain('4 client addresses');
    expect(
      distinct(({ headers }) => `${String(headers['x-forwarded-for'])} ${headers.authorization}`),
    ).toEqual([
      '198.18.1.1 Bearer token-1',
      '198.18.2.1 Bearer token-2',
      '198.18.3.1 Bearer token-1',
      '198.18.4.1 Bearer token-2',
    ]);
  });

  test('says so if the shop does not follow these addresses', async () => {
    trustsCaller = false;
    expect(await load('--clients 4')).toMatch(/one client address.*frontDoor\.trustedProxies/s);
    expect(accounts).toBe(4);
  });

  test.each([
    ['--clients 2 --accounts 3', '3 accounts need at least as many --clients'],
    ['--header Host:other', 'The header Host cannot be set'],
    ['--scenario browse --protocol tcc', '--protocol is for orders'],
    ['--pods 2', 'add --kube'],
  ])('rejects %s before it opens an account', async (line, message) => {
    expect(await load(line)).toContain(message);
    expect(accounts).toBe(0);
  });
});

describe('background visitors', () => {
  let visitors: BackgroundVisitors;
  beforeEach(() => {
    visitors = new BackgroundVisitors(new FrontDoorClient(url), 100);
  });
  const visit = () => {
    orders = [];
    return visitors.visit(500);
  };

  test('keep their accounts, and renew their tokens before these expire', async () => {
    expect((await visit()).total).toMatchObject({ due: 50, outcomes: { success: 50 } });
    // The clock by which a session judges the age of its token. The schedule of the load keeps the real time.
    const [laterMs, now] = [9 * 60_000, performance.now.bind(performance)];
    jest.spyOn(performance, 'now').mockImplementation(() => now() + (logins < 8 ? laterMs : 0));
    await visit();
    expect(accounts).toBe(4);
    expect(orders.length).toBeGreaterThan(0);
    for (const { headers } of orders) expect(headers.authorization).toMatch(/token-[5-8]$/);
  });

  test.each<[number, string]>([
    [409, 'insufficient-funds'],
    [409, 'unknown-account'],
    [401, 'unauthenticated'],
  ])('open new accounts after %i %s', async (status, code) => {
    orderReply = [status, { code }];
    await visit();
    await visit();
    expect(accounts).toBe(8);
  });

  test('only read when the stock runs low', async () => {
    available = 100_000;
    expect((await visit()).total.outcomes.success).toBe(50);
    expect(orders).toEqual([]);
  });
});
