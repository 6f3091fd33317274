import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { RouteOptions } from 'fastify';
import { rawCall } from '../e2e/raw-call.js';
import { adminTokenForTest, newConsoleForTest, type ConsoleForTest } from '#console/console-for-test.js';

/** Everything that can be changed without an operator session. Extend this list only with a reason. */
const changesByVisitors = ['POST /api/session', 'POST /api/codes', 'POST /api/shop/orders'];

interface Route {
  readonly method: string;
  /** The address, with example values. */
  readonly path: string;
  readonly access: string;
}

let console: ConsoleForTest;
let routes: Route[];

beforeAll(async () => {
  console = await newConsoleForTest();
  routes = console.routes.flatMap(describeRoute);
});
afterAll(() => console.close());

function describeRoute({ method, url, config }: RouteOptions): Route[] {
  const path = url.replaceAll(/:\w+/g, '1').replace('*', 'x');
  const { access = 'operator' } = config ?? {};
  return [method].flat().map((one) => ({ method: one, path, access }));
}

async function send(
  { method, path }: Pick<Route, 'method' | 'path'>,
  options: Omit<Parameters<typeof rawCall>[1], 'method' | 'path'> = {},
): Promise<{ status: number; code: unknown; text: string }> {
  const { status, headers, body, text } = await rawCall(console.url, { method, path, ...options });
  const { code } = (body ?? {}) as { code?: unknown };
  return { status, code, text: JSON.stringify([...headers]) + text };
}

describe('every route', () => {
  const closed = (): Route[] => routes.filter(({ access }) => access !== 'open');

  it('returns 401 without a session, unless it is open', async () => {
    expect(closed().length).toBeGreaterThan(0);
    for (const route of closed()) expect([route, await send(route)]).toMatchObject([route, { status: 401 }]);
  });

  it('returns 401 for a wrong session, and for the admin token', async () => {
    for (const token of ['x.y', adminTokenForTest])
      for (const route of closed())
        expect([route, await send(route, { headers: { authorization: `Bearer ${token}` } })]).toMatchObject([
          route,
          { status: 401 },
        ]);
  });

  it('returns 403 for a visitor, unless it is marked for visitors', async () => {
    const headers = { authorization: console.bearer('visitor') };
    for (const route of routes.filter(({ access }) => access === 'operator'))
      expect([route, await send(route, { headers })]).toMatchObject([route, { status: 403 }]);
  });

  it('changes nothing for a visitor, except sessions and own orders', () => {
    const changes = routes.filter(({ method, access }) => !isRead(method) && access !== 'operator');
    expect(changes.map(({ method, path }) => `${method} ${path}`)).toEqual(changesByVisitors);
  });

  it('rejects a foreign host and a foreign origin', async () => {
    for (const route of routes) {
      const host = await send(route, { headers: { host: 'console.attacker.example' } });
      const origin = await send(route, {
        headers: { host: 'localhost:8090', origin: 'http://localhost:8080' },
      });
      expect([route, host.status, origin.status]).toEqual([route, 421, 403]);
    }
  });

  it('never returns the admin token', async () => {
    const headers = { authorization: console.bearer('operator') };
    // The event streams do not end. The browser tests read them.
    const reads = routes.filter(({ method, path }) => isRead(method) && !path.endsWith('/live'));
    for (const route of reads) expect((await send(route, { headers })).text).not.toContain(adminTokenForTest);
    const opened = await send(
      { method: 'POST', path: '/api/session' },
      { headers: json, body: JSON.stringify({ adminToken: adminTokenForTest }) },
    );
    expect(opened.status).toBe(200);
    expect(opened.text).not.toContain(adminTokenForTest);
    // The list of labs starts the command line.
  }, 60_000);
});

const json = { 'content-type': 'application/json' };
const isRead = (method: string): boolean => method === 'GET' || method === 'HEAD';

describe('the console', () => {
  it.each(['localhost', 'localhost:8090', '127.0.0.1:8090', '[::1]:8090', '10.0.0.7', 'console.example'])(
    'responds under the name %s',
    async (host) => {
      const headers = { host, origin: `http://${host}` };
      expect(await send({ method: 'GET', path: '/healthz' }, { headers })).toMatchObject({ status: 200 });
    },
  );

  it.each(['localhost.attacker.example', '127.0.0.1.attacker.example', 'attacker.example:8090', 'a b'])(
    'does not respond under the name "%s"',
    async (host) =>
      expect(await send({ method: 'GET', path: '/' }, { headers: { host } })).toMatchObject({
        status: 421,
        code: 'foreign-host',
      }),
  );

  it.each(['null', 'http://attacker.example', 'https://localhost:8090.attacker.example'])(
    'rejects the origin %s',
    async (origin) =>
      expect(
        await send({ method: 'POST', path: '/api/session' }, { headers: { host: 'localhost:8090', origin } }),
      ).toMatchObject({ status: 403, code: 'foreign-origin' }),
  );

  it.each([
    ['invalid JSON', { headers: json, body: '{' }],
    ['another type', { headers: { 'content-type': 'text/csv' }, body: 'a,b' }],
    ['a text', { headers: { 'content-type': 'text/plain' }, body: '{}' }],
  ])('returns 400 for %s', async (_, options) =>
    expect(await send({ method: 'POST', path: '/api/session' }, options)).toMatchObject({
      status: 400,
      code: 'validation-failed',
    }),
  );

  it('returns 413 for a long body', async () => {
    const body = JSON.stringify({ code: 'x'.repeat(70_000) });
    expect(await send({ method: 'POST', path: '/api/session' }, { headers: json, body })).toMatchObject({
      status: 413,
      code: 'too-large',
    });
  });

  it('names each invalid field', async () => {
    const order = { key: '1', items: [{ sku: 'MUG-BLU-1', quantity: '5; id' }], colour: 'red' };
    const headers = { ...json, authorization: console.bearer('visitor') };
    const request = { method: 'POST', path: '/api/shop/orders', headers, body: JSON.stringify(order) };
    const { status, body } = await rawCall(console.url, request);
    expect(status).toBe(400);
    const { errors } = body as { errors: ReadonlyArray<{ field: string }> };
    expect(errors.map(({ field }) => field).toSorted()).toEqual(['colour', 'items.0.quantity', 'key']);
  });

  it('returns problem details for unknown and invalid addresses', async () => {
    expect(await send({ method: 'GET', path: '/api/unknown' })).toMatchObject({
      status: 404,
      code: 'not-found',
    });
    expect(await send({ method: 'GET', path: '/%zz' })).toMatchObject({
      status: 400,
      code: 'validation-failed',
    });
  });
});
