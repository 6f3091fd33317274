// The load tester with servers of known behaviour: its requests, counts and messages must match.
import { execFile } from 'node:child_process';
import { createServer, type Server, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { describeLoad } from '#cli/reports/load-text.js';
import { judgeLoad } from '#shop-access/load/load-events.js';
import { repositoryRoot } from '#launcher/repository.js';
import type { LoadPlan } from '#load/load-plan.js';
import { attemptCount, errorCount } from '#load/load-result.js';
import { defaultRetry, type RetryPolicy } from '#load/retry-policy.js';
import { runLoad } from '#load/run-load.js';
import { kindOf } from '#load/scenarios.js';
import { requestOfKey } from '#load/wire/request-writer.js';

jest.setTimeout(60_000);

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serve(handler: (request: IncomingMessage, response: ServerResponse) => void): Promise<number> {
  const server = createServer(handler);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

function planFor(port: number, changes: Partial<LoadPlan> = {}): LoadPlan {
  return {
    host: '127.0.0.1',
    port,
    kinds: [{ name: 'get', weight: 1, method: 'GET', paths: ['/a', '/b'], expected: [200] }],
    loop: { kind: 'open', shape: { kind: 'constant', rate: 100 }, connections: 128 },
    durationMs: 1_000,
    warmUpMs: 200,
    timeoutMs: 20_000,
    seed: 1,
    clients: 1,
    workers: 1,
    ...changes,
  };
}

function answer(response: ServerResponse, status = 200, headers: Record<string, string> = {}): void {
  response.writeHead(status, headers).end('ok');
}

describe('an open loop', () => {
  test('sends exactly the scheduled requests, from several processes and addresses', async () => {
    const addresses = new Set<string>();
    const port = await serve((request, response) => {
      addresses.add(request.socket.remoteAddress ?? '');
      answer(response, 200, { 'X-Served-By': request.url === '/a' ? 'one' : 'two' });
    });
    const result = await runLoad(planFor(port, { workers: 2, clients: 4, keepLog: true }));
    expect(result.total.due).toBe(100);
    expect(result.total.latency.count).toBe(100);
    expect(errorCount(result.total)).toBe(0);
    const isShared = process.platform !== 'linux' && result.plan.sharesAddress;
    expect(addresses).toEqual(
      new Set(isShared ? ['127.0.0.1'] : ['127.1.1.1', '127.1.2.1', '127.1.3.1', '127.1.4.1']),
    );
    expect([...result.backEnds.keys()].sort()).toEqual(['one', 'two']);
    expect(result.log.map(({ dueMs }) => Math.round(dueMs))).toEqual(
      Array.from({ length: 100 }, (_, number) => number * 10),
    );
  });

  // A closed loop would have sent five requests, and reported one slow response among a hundred.
  test('continues while the server is paused, and counts the waiting time of every due request', async () => {
    const held: ServerResponse[] = [];
    let isFrozen = false;
    const port = await serve((request, response) => {
      if (request.url === '/freeze' && !isFrozen) {
        isFrozen = true;
        setTimeout(() => {
          isFrozen = false;
          for (const one of held.splice(0)) answer(one);
        }, 500);
      }
      if (isFrozen) held.push(response);
      else answer(response);
    });
    const paths = ['/freeze'];
    const kinds = [{ name: 'get', weight: 1, method: 'GET', paths, expected: [200] } as const];
    const { total } = await runLoad(planFor(port, { kinds, warmUpMs: 0 }));
    expect(total.latency.count).toBe(100);
    // Each request scheduled during a pause waits for its end. In both pauses, half of them wait for more
    // than half of it.
    expect(total.latency.shareAbove(150_000)).toBeGreaterThan(0.5);
  });

  test('queues requests when all connections are busy, and reports a missed schedule', async () => {
    const port = await serve((_, response) => void setTimeout(() => answer(response), 50));
    const loop = { kind: 'open', shape: { kind: 'constant', rate: 100 }, connections: 2 } as const;
    const result = await runLoad(planFor(port, { loop, warmUpMs: 0 }));
    expect(result.total.latency.count).toBe(100);
    expect(result.schedule.kind).toBe('missed');
    expect(JSON.stringify(result.schedule)).toContain('All 2 connections');
    expect(result.rates.sent).toBeLessThan(60);
    expect(result.rates.answered).toBeLessThan(60);
  });
});

test('a closed loop sends the next request after each response', async () => {
  let maxInFlight = 0;
  let now = 0;
  const port = await serve((_, response) => {
    maxInFlight = Math.max(maxInFlight, ++now);
    setTimeout(() => {
      now -= 1;
      answer(response);
    }, 20);
  });
  const result = await runLoad(planFor(port, { loop: { kind: 'closed', connections: 6 }, clients: 3 }));
  expect(maxInFlight).toBe(6);
  expect(result.rates.asked).toBeUndefined();
  expect(result.rates.answered).toBeLessThanOrEqual(6 * 50);
  expect(result.total.latency.quantileUs(0)).toBeGreaterThan(19_000);
});

test('a rejected client of a closed loop waits as long as the response says', async () => {
  let requests = 0;
  const port = await serve((_, response) => {
    requests += 1;
    answer(response, 503, { 'Retry-After': '60' });
  });
  await runLoad(planFor(port, { loop: { kind: 'closed', connections: 3 } }));
  expect(requests).toBe(3);
});

describe('errors', () => {
  test('are counted by kind, and are not part of the latencies', async () => {
    let count = 0;
    const port = await serve((request, response) => {
      count += 1;
      if (count % 4 === 0) answer(response, 503);
      else if (count % 4 === 1) request.socket.destroy();
      else if (count % 4 === 2) request.socket.write('no HTTP\r\n\r\n');
      else answer(response);
    });
    const { total } = await runLoad(planFor(port, { warmUpMs: 0 }));
    expect(Object.keys(total.errors).sort()).toEqual(['lost', 'status 503', 'unreadable']);
    expect(errorCount(total) + total.latency.count).toBe(100);
  });

  test('include a closed port', async () => {
    const port = await serve(() => undefined);
    servers.pop()?.close();
    const { total } = await runLoad(planFor(port, { warmUpMs: 0 }));
    expect(total.errors).toEqual({ connect: 100 });
  });

  test('include a timeout', async () => {
    const port = await serve(() => undefined);
    const { total } = await runLoad(planFor(port, { warmUpMs: 0, timeoutMs: 300 }));
    // Requests that waited this long on a busy machine were never sent.
    const { timeout = 0, 'not-sent': notSent = 0 } = total.errors;
    expect(timeout).toBeGreaterThan(0);
    expect(timeout + notSent).toBe(100);
  });
});

test('a connection that the server closes while idle causes one retry and no error', async () => {
  const used = new WeakSet<Socket>();
  const keys: string[] = [];
  const port = await serve((request, response) => {
    request.resume();
    keys.push(String(request.headers['idempotency-key']));
    // The server closes every connection at its second request.
    if (used.has(request.socket)) request.socket.destroy();
    else {
      used.add(request.socket);
      answer(response, 201);
    }
  });
  const order = {
    name: 'order',
    weight: 1,
    method: 'POST',
    paths: ['/o'],
    bodies: ['{"a":"ü"}'],
    expected: [201],
  } as const;
  const { total } = await runLoad(planFor(port, { kinds: [order], warmUpMs: 0 }));
  expect(errorCount(total)).toBe(0);
  expect(total.latency.count).toBe(100);
  expect(total.retries).toBeGreaterThan(0);
  expect(new Set(keys).size).toBe(100);
  expect(keys.length).toBe(100 + total.retries);
  const strict = await runLoad(planFor(port, { kinds: [order], warmUpMs: 0, resends: false }));
  expect(strict.total.retries).toBe(0);
  expect(strict.total.errors.lost).toBeGreaterThan(0);
});

test('rejected orders are reported with their reason', async () => {
  const port = await serve((_, response) => void response.writeHead(409).end('{"code":"out-of-stock"}'));
  const kinds = [kindOf({ scenario: 'order', weight: 1 }, { skus: ['SOLD-OUT'], words: [] })];
  const text = describeLoad(await runLoad(planFor(port, { kinds, warmUpMs: 0, durationMs: 200 })));
  expect(text).toContain('20 of 20 answered orders were rejected: 20 × out-of-stock');
  expect(text).not.toMatch(/No errors|correct responses/);
});

test('the log has every measured request, with what its response says', async () => {
  const port = await serve(({ url, socket }, response) => {
    const headers = { 'X-Served-By': 'order-2', Location: '/api/orders/an-id' };
    if (url === '/lost') socket.end('HTTP/1.1 200');
    else response.writeHead(Number(url?.slice(1)), headers).end('{"code":"some-reason"}');
  });
  const ends = {
    201: { outcome: 'success', status: 201, servedBy: 'order-2', orderId: 'an-id' },
    202: { outcome: 'timeout', cause: 'pending', status: 202, servedBy: 'order-2', orderId: 'an-id' },
    409: { outcome: 'failure', cause: 'rejected', status: 409, servedBy: 'order-2', code: 'some-reason' },
    503: { outcome: 'timeout', cause: 'unavailable', status: 503, servedBy: 'order-2', code: 'some-reason' },
    lost: { outcome: 'timeout', cause: 'connection-lost', loss: 'lost' },
  };
  const order = kindOf({ scenario: 'order', weight: 1 }, { skus: ['MUG'], words: [] });
  const kinds = Object.keys(ends).map((name) => ({ ...order, name, paths: [`/${name}`] }));
  const calledAtMs = Date.now();
  const starts: number[] = [];
  const { requests, log, total } = await runLoad(
    planFor(port, { kinds, clients: 3, workers: 2, keepLog: true }),
    { onStart: (atMs) => starts.push(atMs) },
  );
  expect(requests.map(({ number }) => number)).toEqual(Array.from({ length: 100 }, (_, at) => 20 + at));
  for (const { number: _, kind, client, dueMs, doneMs, ...end } of requests) {
    expect(end).toEqual(Object.values(ends)[kind]);
    expect([0, 1, 2]).toContain(client);
    expect(doneMs).toBeGreaterThan(dueMs);
  }
  expect(new Set(requests.map(({ kind }) => kind)).size).toBe(5);
  expect(log).toHaveLength(100 - (total.errors['lost'] ?? 0));
  expect(starts).toHaveLength(1);
  expect(starts[0]).toBeGreaterThan(calledAtMs + 200);
});

test.each([
  [500, 'internal', 'timeout'],
  [503, 'upstream-unavailable', 'timeout'],
  [503, 'no-primary', 'failure'],
  [429, 'too-many-orders', 'failure'],
  [200, 'unexpected', 'timeout'],
])('without a log, an order with the response %i %s counts as a %s', async (status, code, outcome) => {
  const port = await serve((_, response) => response.writeHead(status).end(JSON.stringify({ code })));
  const kinds = [kindOf({ scenario: 'order', weight: 1 }, { skus: ['MUG'], words: [] })];
  const { total } = await runLoad(planFor(port, { kinds }));
  expect(total.outcomes).toEqual({ success: 0, failure: 0, timeout: 0, [outcome]: 100 });
});

test('a closed loop stays below its highest rate, and can take its paths in turn', async () => {
  const seen: string[] = [];
  const port = await serve(({ url = '' }, response) => response.end(String(seen.push(url))));
  const paths = Array.from({ length: 50 }, (_, number) => `/${number}`);
  const kinds = [{ name: 'read', weight: 1, method: 'GET', paths, pathOrder: 'in-turn', expected: [200] }];
  const loop = { kind: 'closed', connections: 4, maxRate: 25 } as const;
  const { total } = await runLoad(planFor(port, { kinds, loop, warmUpMs: 0, durationMs: 2_000 }));
  expect(total.due).toBeGreaterThan(0);
  expect(total.due).toBeLessThanOrEqual(50);
  expect(new Set(seen).size).toBe(total.due);
});

test('a closed loop whose clients all hang since the warm-up fails', async () => {
  const port = await serve(() => undefined);
  const loop = { kind: 'closed', connections: 2 } as const;
  const result = await runLoad(planFor(port, { loop, durationMs: 100, timeoutMs: 800 }));
  expect(judgeLoad(result)).toMatchObject([{ ok: false }]);
  expect(describeLoad(result)).toContain('Nothing was measured');
});

/** Runs the command as on macOS: in all its processes, binding an address in 127.1.0.0/16 fails. */
function runWithOneAddress(line: string): Promise<unknown> {
  const preload = `
    const { prototype } = process.binding('tcp_wrap').TCP;
    const { bind } = prototype;
    prototype.bind = function (address, ...rest) {
      return address.startsWith('127.1.') ? process.binding('uv').UV_EADDRNOTAVAIL : bind.call(this, address, ...rest);
    };`;
  const args = [
    `--import=data:text/javascript,${encodeURIComponent(preload)}`,
    'bootstrap/tristate.mjs',
    ...line.split(' '),
    '--json',
  ];
  // The exit code also depends on the schedule, which a busy machine misses.
  return new Promise<string>((resolve) => {
    execFile(process.execPath, args, { cwd: repositoryRoot }, (_, stdout) => resolve(stdout));
  }).then((stdout): unknown => JSON.parse(stdout));
}

describe('on a system with one loopback address', () => {
  test('`load --get` sends valid requests to any server, and reads all its responses', async () => {
    const seen = new Set<string>();
    const port = await serve(({ url, headers, socket }, response) => {
      seen.add(`${socket.remoteAddress} ${headers.host}${url}`);
      response.writeEarlyHints({ link: '</a.css>; rel=preload' });
      if (url === '/old') socket.end('HTTP/1.0 200 OK\r\n\r\nuntil the end');
      else response.writeHead(204).end();
    });
    const line = `load --url localhost:${port} --get /s?q=茶 old --rate 100 --duration 200ms --warm-up 0`;
    expect(await runWithOneAddress(line)).toMatchObject({ errors: { total: 0 }, outcomes: { success: 20 } });
    expect([...seen].sort()).toEqual(
      ['/old', '/s?q=%E8%8C%B6'].map((path) => `127.0.0.1 localhost:${port}${path}`),
    );
  });
});

describe('clients that retry', () => {
  const order = kindOf({ scenario: 'order', weight: 1 }, { skus: ['A'], words: [] });
  const retrying = (port: number, retry: Partial<RetryPolicy>, changes: Partial<LoadPlan> = {}) =>
    runLoad(
      planFor(port, {
        kinds: [order],
        durationMs: 500,
        warmUpMs: 0,
        keepLog: true,
        retry: { ...defaultRetry, ...retry },
        ...changes,
      }),
    );

  test.each([
    ['same', 50],
    ['new', 150],
  ] as const)(
    'with the %s key send %d keys, and count each request once from its first start',
    async (key, keyCount) => {
      const keys: string[] = [];
      const port = await serve((request, response) => {
        keys.push(String(request.headers['idempotency-key']));
        const { id } = requestOfKey(keys.at(-1) ?? '');
        const attempt = keys.filter((one) => requestOfKey(one).id === id).length;
        answer(response, [503, 504, 201][attempt - 1], attempt === 1 ? { 'Retry-After': '1' } : {});
      });
      const { total, requests } = await retrying(port, { key });
      expect([keys.length, new Set(keys).size]).toEqual([150, keyCount]);
      expect(total).toMatchObject({ due: 50, outcomes: { success: 50 }, repeated: { 503: 50, 504: 50 } });
      expect(Math.min(...requests.map(({ dueMs, doneMs }) => doneMs - dueMs))).toBeGreaterThan(990);
    },
  );

  test('keep their budget, and never take an unknown outcome for a failure', async () => {
    const keys = new Set<unknown>();
    const port = await serve(({ headers: { 'idempotency-key': key } }, response) => {
      answer(response, keys.has(key) ? 503 : 504);
      keys.add(key);
    });
    const { total } = await retrying(port, { attempts: 2, budget: 0.25 });
    expect(attemptCount(total)).toBe(50 + 12);
    expect(total.outcomes).toEqual({ success: 0, failure: 0, timeout: 50 });
  });

  test('give each attempt its own timeout, and do not repeat a rejection', async () => {
    const keys = new Set<unknown>();
    const port = await serve(({ headers: { 'idempotency-key': key } }, response) => {
      if (keys.has(key)) answer(response, 409);
      keys.add(key);
    });
    const { total } = await retrying(port, { attempts: 10 }, { timeoutMs: 1_000, durationMs: 50 });
    expect(total.outcomes).toEqual({ success: 0, failure: 5, timeout: 0 });
    expect(Object.keys(total.repeated)).not.toContain('409');
  });
});
