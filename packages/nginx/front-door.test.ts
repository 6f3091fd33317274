import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';

import { frontDoorStrategies } from '#protocols/balancing/strategy.js';
import { Tokens } from '#service-kit/auth/tokens.js';
import { renderFrontDoor, type FrontDoor } from './front-door.js';
import { servicesUnderPressure } from './limits.js';
import { balancingKeyLines, type UpstreamServer } from './upstream.js';

const copies = (...ports: number[]): UpstreamServer[] =>
  ports.map((port) => ({ address: `127.0.0.1:${port}`, weight: 100 }));

const services: FrontDoor = {
  listen: '127.0.0.1:8080',
  workers: 2,
  upstreamKeepAlive: 32,
  orderDeadlineMs: 2000,
  strategy: 'round-robin',
  limits: { enabled: true, ordersInFlight: 64, readsInFlight: 128 },
  upstreams: new Map([
    ['account', copies(20001, 20002)],
    ['inventory', copies(20003, 20004)],
    ['order', copies(20005, 20006)],
    ['coordinator', copies(20007)],
    ['control-plane', copies(20008)],
    ['database-failover', copies(20009)],
    ['search', copies(20010)],
  ]),
};

describe('the front door', () => {
  test('equals the golden file; UPDATE=1 rewrites it', () => {
    const golden = resolve('packages/nginx/golden/services.conf');
    const rendered = renderFrontDoor(services);
    if (process.env['UPDATE'] === '1') writeFileSync(golden, rendered);
    expect(rendered).toBe(readFileSync(golden, 'utf8'));
  });

  test('leads from / to the console, or to a page with the commands that open it', () => {
    const startOf = (consoleUrl?: string): string | undefined =>
      /location = \/ \{[^}]*return (\d+ .*)/.exec(renderFrontDoor({ ...services, consoleUrl }))?.[1];
    expect(startOf('http://localhost:8090')).toBe('302 http://localhost:8090;');
    expect(startOf()).toBe("200 '<!doctype html>");
  });

  test('sends every route to the monolith if that runs', () => {
    const rendered = renderFrontDoor({
      ...services,
      upstreams: new Map([['monolith', copies(20001)]]),
    });
    const targets = [...rendered.matchAll(/proxy_pass (\S+);/g)].map(([, target]) => target);
    expect(targets.length).toBeGreaterThan(0);
    const ofServices = targets.filter((target) => !/read_body|_reserve$/.test(target));
    expect(new Set(ofServices)).toEqual(new Set(['http://monolith']));
    expect(new Set(rendered.match(/(?<=server 127\.0\.0\.1:)\d{5}/g))).toEqual(new Set(['20001']));
  });

  test('retries a read of products on another instance within 6 s', () => {
    const rendered = renderFrontDoor(services);
    const products = /location ~ "\^\/api\/products[^}]+proxy_read_timeout (\d+)ms;/.exec(rendered)?.[1];
    const another = /proxy_next_upstream_timeout (\d+)ms;/.exec(rendered)?.[1];
    expect(Number(products)).toBeLessThan(Number(another));
    expect(Number(products) * 2).toBeLessThanOrEqual(6_000);
  });

  test('lists products from inventory while the search process is replaced', () => {
    const upstream = /upstream search {[^}]+}/.exec(renderFrontDoor(services))?.[0];
    expect(upstream).toMatch(/server 127.0.0.1:20010 max_fails=0;\n/);
    expect(upstream).toMatch(/server 127.0.0.1:20003 max_fails=0 backup;/);
  });

  test('sends only the list of products to the search service, if there is one', () => {
    const routesOf = (upstreams: FrontDoor['upstreams']): (string | undefined)[][] =>
      [
        ...renderFrontDoor({ ...services, upstreams }).matchAll(
          /location ~ "(\S+)" {\s+proxy_pass http:\/\/([\w-]+);/g,
        ),
      ]
        .map(([, pattern, service]) => [pattern, service])
        .filter(([pattern]) => pattern?.startsWith('^/api/products') === true);
    const monolith = ['monolith', copies(20001)] as const;
    expect(routesOf(new Map([monolith, ['search', copies(20002)]]))).toEqual([
      ['^/api/products$', 'search'],
      ['^/api/products(/|$)', 'monolith'],
    ]);
    expect(routesOf(new Map([monolith]))).toEqual([['^/api/products(/|$)', 'monolith']]);
  });

  test('forwards nothing to the routes of the processes themselves', () => {
    const locations = [...renderFrontDoor(services).matchAll(/location ~ "(\S+)" {/g)];
    expect(locations.length).toBeGreaterThan(0);
    for (const path of ['/pulse', '/self', '/metrics', '/readyz'])
      for (const [, pattern = ''] of locations) expect(path).not.toMatch(new RegExp(pattern));
  });

  test('never retries a request to the control plane', () => {
    const rendered = renderFrontDoor(services);
    expect(rendered).toMatch(/location ~ "\^\/control\/database[^}]+proxy_next_upstream off;/);
    expect(rendered).toMatch(/location ~ "\^\/control\([^}]+proxy_next_upstream off;/);
  });

  test('has a route to the database failover only if that runs', () => {
    const upstreams = new Map([...services.upstreams].filter(([service]) => service !== 'database-failover'));
    expect(renderFrontDoor({ ...services, upstreams })).not.toContain('/control/database');
  });

  test('limits requests in flight by the number of usable instances', () => {
    const upstreams = new Map([
      ...services.upstreams,
      ['order', copies(20005, 20006, 20009).map((copy, index) => ({ ...copy, down: index === 2 }))] as const,
    ]);
    const rendered = renderFrontDoor({ ...services, upstreams });
    const limitsOf = (location: string): string[] => {
      const [, lines = ''] = rendered.split(`location ${location} {`);
      return lines.slice(0, lines.indexOf('\n    }')).match(/limit_conn (?!pipelined).*;/g) ?? [];
    };
    expect(limitsOf('~ "^/api/orders(/|$)"')).toEqual([
      'limit_conn large_pages 192;',
      'limit_conn order_reads 1408;',
      'limit_conn orders 192;',
    ]);
    // With these reserves at two instances, the sums are 1536 and 256.
    expect(rendered).toMatch(/upstream order_reads_reserve {[^}]+max_conns=64;/);
    expect(rendered).toMatch(/upstream orders_reserve {[^}]+max_conns=32;/);
    expect(limitsOf('@account_with_body')).toContain('limit_conn passwords 100;');
    expect(limitsOf('@order_overloaded')).toEqual([
      'limit_conn large_pages 16;',
      'limit_conn order_reads 128;',
      'limit_conn orders 192;',
    ]);
    expect(/location ~ "\^\/control[^}]+limit_conn/.test(renderFrontDoor(services))).toBe(false);
  });

  test('reports a service with half of its instances overloaded, without a new configuration', () => {
    const withOrders = (...pressed: boolean[]): FrontDoor => ({
      ...services,
      upstreams: new Map([
        ...services.upstreams,
        [
          'order',
          copies(20005, 20006, 20009)
            .slice(0, pressed.length)
            .map((copy, index) => ({ ...copy, overloaded: pressed[index] === true })),
        ] as const,
      ]),
    });
    expect(servicesUnderPressure(withOrders(false, false))).toEqual([]);
    expect(servicesUnderPressure(withOrders(false, true))).toEqual([
      'account',
      'inventory',
      'order',
      'search',
    ]);
    expect(servicesUnderPressure(withOrders(false, false, true))).toEqual([]);
    expect(renderFrontDoor(withOrders(true, true))).toBe(renderFrontDoor(services));
    const limits = { enabled: false, ordersInFlight: 64, readsInFlight: 128 };
    expect(servicesUnderPressure({ ...withOrders(true, true), limits })).toEqual([]);
  });

  test('keeps the limit of a service whose reads alone are late', () => {
    const late = copies(20005).map((copy) => ({ ...copy, overloaded: true }));
    const upstreams = new Map([...services.upstreams, ['inventory', late]]);
    expect(servicesUnderPressure({ ...services, upstreams })).toEqual([]);
  });

  test('has fixed lower limits if there is no control plane', () => {
    const rendered = renderFrontDoor({
      ...services,
      upstreams: new Map([['monolith', copies(20001, 20002)]]),
    });
    expect(rendered).toContain('limit_conn orders 64;');
    expect(rendered).toContain('limit_conn inventory_reads 640;');
  });

  test('keeps its connections below the limit of open files', () => {
    expect(renderFrontDoor(services)).toMatch(/worker_rlimit_nofile 16448;[^]*worker_connections 16384;/);
    const inherited = renderFrontDoor({ ...services, maxOpenFiles: 4_096 });
    expect(inherited).toContain('worker_connections 4032;');
    expect(inherited).not.toContain('worker_rlimit_nofile');
  });

  test('has no limits if they are disabled or not configured', () => {
    const limits = { enabled: false, ordersInFlight: 64, readsInFlight: 128 };
    expect(renderFrontDoor({ ...services, limits })).not.toContain('limit_conn');
    const { limits: _, ...without } = services;
    expect(renderFrontDoor(without)).not.toContain('limit_conn');
  });

  test('has a longer timeout than the deadline of an order', () => {
    const rendered = renderFrontDoor({ ...services, orderDeadlineMs: 30_000 });
    expect(rendered).toContain('proxy_read_timeout 34000ms;');
  });

  test.each(frontDoorStrategies)('equals the golden file for the strategy %s', (strategy) => {
    const golden = resolve(`packages/nginx/golden/${strategy}.conf`);
    const order: UpstreamServer[] = [
      { address: '127.0.0.1:20001', weight: 100 },
      { address: '127.0.0.1:20002', weight: 50 },
      { address: '127.0.0.1:20003', weight: 300, slowStartShare: 0.1 },
      { address: '127.0.0.1:20004', weight: 100, down: true },
    ];
    const upstreams = new Map([
      ['order', order],
      ['control-plane', copies(20005)],
    ]);
    const rendered = renderFrontDoor({ ...services, strategy, upstreams });
    const [, balancing = ''] = /\$request_id;\n {2}\}\n\n([^]*?)\n {2}server \{/.exec(rendered) ?? [];
    if (process.env['UPDATE'] === '1') writeFileSync(golden, balancing);
    expect(balancing).toBe(readFileSync(golden, 'utf8'));
  });

  test('keeps the weights of other instances after a change of one, under consistent-hash', () => {
    const upstreams = (weight: number): FrontDoor['upstreams'] =>
      new Map([['order', [...copies(20001), { address: '127.0.0.1:20002', weight }]]]);
    const firstOf = (weight: number): string | undefined =>
      /server 127.0.0.1:20001.*/.exec(
        renderFrontDoor({ ...services, strategy: 'consistent-hash', upstreams: upstreams(weight) }),
      )?.[0];
    expect(firstOf(37)).toBe(firstOf(100));
  });

  test('finds the account in every valid token', () => {
    const [, pattern = ''] = /"~(.*)"/.exec(balancingKeyLines('consistent-hash').join('\n')) ?? [];
    const keyOf = (authorization: string): string | undefined =>
      new RegExp(pattern).exec(authorization)?.groups?.['account_of_token'];
    const tokens = new Tokens('a key that is long enough for a test of tokens');
    const [first, second] = ['01890a5d-ac96-774b-bcce-b302099a8057', '01890a5d-ac96-774b-bcce-b302099a8058'];
    const keys = [
      keyOf(`Bearer ${tokens.issue({ accountId: first, owner: 'ann' })}`),
      keyOf(`Bearer ${tokens.issue({ accountId: second, owner: 'ann' })}`),
      keyOf(`bearer ${tokens.issue({ accountId: first, owner: 'bob' })}`),
    ];
    expect(keys.map((key = '') => Buffer.from(key, 'base64url').toString())).toEqual(
      [first, second, first].map((id) => `{"sub":"${id}"`),
    );
    expect([keyOf(''), keyOf('Bearer nonsense')]).toEqual([undefined, undefined]);
  });
});
