/** `balance compare` on whole sites, with a real nginx. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { newCertificateForTest } from '../../integration/certificate-for-test.js';
import { compare, OwnServer } from '../own-servers-for-test.js';

const folder = newTempFolder();
const short = [
  '--rate',
  '40',
  '--rounds',
  '1',
  '--seconds',
  '1',
  '--timeout',
  '30s',
  '--strategies',
  'least-conn',
];
const running: OwnServer[] = [];
afterEach(() => running.splice(0).forEach((server) => server.close()));

function save(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function start(status: OwnServer['status'] = 200) {
  const server = Object.assign(new OwnServer(2), { status });
  running.push(server);
  return Object.assign(server, { address: new URL(await server.listen()).host });
}

async function startUpstream(status?: OwnServer['status']) {
  const servers = [await start(status), await start(status)];
  const lines = servers.map(({ address }) => `    server ${address};\n`).join('');
  return {
    servers,
    lines,
    upstream: `upstream app {\n${lines}}\n`,
    seen: () => servers.flatMap(({ requests }) => requests),
  };
}

const logOf = (entries: [path: string, status: number, count?: number][]) =>
  entries
    .flatMap(([path, status, count = 1]) =>
      Array.from(
        { length: count },
        (_, index) =>
          `203.0.113.7 - - [05/Jan/2027:10:00:0${index % 2} +0000] "GET ${path} HTTP/1.1" ${status} 2 "-" "-"\n`,
      ),
    )
    .join('');
const run = (site: string, log: string, options = short) =>
  compare([], ['--candidate', save('site.conf', site), '--requests', save('access.log', log), ...options]);

test('nginx routes the log, and only the selected upstream gets requests', async () => {
  const { lines, seen } = await startUpstream((url) => (url.endsWith('.ico') ? 404 : 200));
  const other = await start();
  const site = `
    upstream app { ${lines} server ${other.address} down; }
    upstream grafana { server ${other.address}; server ${other.address} backup; }
    map $arg_to $to { default app; other ${other.address}; grafana grafana; }
    server {
      listen 8080;
      server_name shop.test;
      location / { try_files $uri @app; }
      location @app { include proxy_params; proxy_set_header X-Country $geoip2_country; mirror /grafana/; proxy_pass http://app; }
      location /static/ { alias /srv/shop/static/; }
      location /file { root /; rewrite ^ /../../..${save('key.pem', 'secret')} break; }
      location /grafana/ { proxy_pass http://grafana; }
      location /direct/ { proxy_pass http://${other.address}; }
      location /computed { proxy_pass http://$to; }
      location /suffix { proxy_pass http://app$arg_end; }
      location /ping { content_by_lua_block { ngx.say("pong") } }
      location /admin { allow 10.0.0.0/8; deny all; proxy_pass http://app; }
    }`;
  const leftOut = [
    '/static/app.css',
    '/file',
    '/grafana/',
    '/direct/',
    '/computed?to=other',
    '/computed?to=grafana',
    '/suffix?end=:9',
    '/ping',
    '/favicon.ico',
  ];
  const log = logOf([
    ['/shop', 200, 20],
    ['/computed', 200, 5],
    ['/admin', 403],
    ...leftOut.map((path) => [path, 200]),
  ]);
  expect((await run(site, log)).stdout).toContain('with --upstream: app, grafana');
  const { result } = await run(site, log, [...short, '--upstream', 'app']);
  expect(other.requests).toEqual([]);
  expect(new Set(seen().map(({ url }) => url))).toEqual(new Set(['/shop', '/computed', '/favicon.ico']));
  expect(seen().find(({ url }) => url === '/shop').headers).toMatchObject({
    host: 'shop.test',
    'x-forwarded-proto': 'http',
  });
  expect(
    result.leftOut.map(({ reason, requests }) => `${requests} ${reason.replace(/ \(.*/, '')}`).sort(),
  ).toEqual([
    '1 for a location with content_by_lua_block',
    '1 for a location with proxy_pass to another address',
    '1 for a location with proxy_pass to another address',
    '1 for files that the servers do not have, so that nginx has probably served them',
    "1 that the site's access rules may have rejected",
    '2 for files, or for no location of the upstream',
    '3 for another address than the upstream',
  ]);
  expect(result).toMatchObject({
    emptyVariables: ['geoip2_country'],
    strategies: [{ errors: 0 }, { errors: 0 }],
  });
});

test('an HTTPS site keeps its scheme, and gets no verdict from servers that redirect', async () => {
  const { servers, upstream } = await startUpstream();
  for (const server of servers)
    server.status = (_, headers) => (headers['x-forwarded-proto'] === 'https' ? 200 : 301);
  const site = `${upstream}
    server {
      server_name shop.test;
      location / { proxy_pass http://app; proxy_set_header Host $host; proxy_set_header X-Forwarded-Proto $scheme; }
      listen 443 ssl;
      ssl_certificate /etc/ssl/shop/fullchain.pem;
      ssl_certificate_key /etc/ssl/shop/privkey.pem;
    }
    server { if ($host = shop.test) { return 301 https://$host$request_uri; } listen 80; server_name shop.test; return 404; }`;
  const log = logOf([
    ['/', 301, 2],
    ['/', 200, 18],
  ]);
  expect((await run(site, log)).result).toMatchObject({
    checks: [{ differs: false, replayed: 200 }],
    leftOut: [{ reason: 'that were probably redirected to HTTPS', requests: 2 }],
    logRate: 9,
  });
  expect(await run(upstream, log)).toMatchObject({
    exitCode: 2,
    result: {
      outcome: 'unknown',
      strategies: [],
      doubts: [{ code: 'replay-differs', path: 'GET /', logged: 200, replayed: 301 }],
    },
  });
});

test('a second candidate cannot win by answering with something else', async () => {
  const { upstream } = await startUpstream();
  const rival = save('rival.conf', `${upstream} location / { return 302 /login; proxy_pass http://app; }`);
  const { result } = await run(upstream, logOf([['/', 200, 10]]), [...short, '--candidate', rival]);
  expect(result.doubts).toMatchObject([{ code: 'replay-differs', candidate: 'rival.conf', replayed: 302 }]);
});

test('a path that needs a cookie stops the comparison, until it has one or is skipped', async () => {
  const { upstream } = await startUpstream((url, { cookie }) =>
    url === '/me' && cookie === undefined ? 401 : 200,
  );
  const log = logOf([
    ['/', 200, 18],
    ['/me', 200, 2],
  ]);
  const doubtOf = async (...options) => (await run(upstream, log, [...short, ...options])).result.doubts[0];
  expect(await doubtOf()).toMatchObject({
    code: 'replay-differs',
    path: 'GET /me',
    logged: 200,
    replayed: 401,
  });
  expect((await doubtOf('--header', 'Cookie: id=7')).code).not.toBe('replay-differs');
  expect((await doubtOf('--skip', '/me')).code).not.toBe('replay-differs');
});

test('the diff of a winner applies, although an error page hides the failures; --speed sets the rate', async () => {
  const { servers, upstream } = await startUpstream();
  let count = 0;
  servers[1].status = () => (++count % 2 === 0 ? 503 : 200);
  const site = `${upstream}server {
    proxy_intercept_errors on;
    error_page 503 =200 /sorry;
    location /sorry { return 200; }
    location / {
        proxy_pass http://app;
    }\n}\n`;
  const options = [
    '--speed',
    '2',
    '--rounds',
    '7',
    '--seconds',
    '1',
    '--timeout',
    '30s',
    '--strategies',
    'retry',
  ];
  const { result } = await run(site, logOf([['/', 200, 100]]), options);
  expect(result).toMatchObject({
    winners: ['retry'],
    rate: 100,
    logRate: 50,
    strategies: [{ requests: 700 }, { requests: 700 }],
  });
  expect(execFileSync('patch', result.patchArguments, { input: result.diff, encoding: 'utf8' })).toBe(
    'patching file site.conf\n',
  );
});

test('takes Unix sockets from the upstream', async () => {
  // If root starts nginx, its workers run as another user.
  const sockets = mkdtempSync(join(tmpdir(), 'sockets-'));
  const paths = ['a', 'b'].map((name) => join(sockets, name));
  const servers = paths.map((path) => createServer((_, response) => response.end()).listen(path));
  try {
    await Promise.all(servers.map((server) => once(server, 'listening')));
    for (const path of [sockets, ...paths]) chmodSync(path, 0o777);
    const { result } = await run(
      `upstream app { server unix:${paths[0]} fail_timeout=0; server unix:${paths[1]}; }`,
      '/',
    );
    expect(result.strategies[0]).toMatchObject({
      errors: 0,
      servers: paths.map((path) => ({ name: `unix:${path}`, share: expect.closeTo(0.5, 0) })),
    });
  } finally {
    for (const server of servers) server.close();
    rmSync(sockets, { recursive: true });
  }
});

test('servers on another machine need the confirmation, or servers that stand in', async () => {
  const { servers, seen } = await startUpstream();
  const site = 'upstream app { server a.invalid; server b.invalid; }';
  expect((await run(site, '/')).stdout).toContain('--i-own-this-target');
  await run(site, '/', [...short, ...servers.flatMap(({ url }) => ['--backend', url])]);
  expect(seen()).not.toEqual([]);
});

test('a server on another machine gets no request before its certificate is verified', async () => {
  const { key, certificate } = newCertificateForTest(folder);
  const servers = [1, 1].map((ms) => new OwnServer(ms, { key, cert: certificate }));
  running.push(...servers);
  // This form of the loopback address counts as another machine.
  const urls = await Promise.all(
    servers.map(async (one) => (await one.listen()).replace('127.0.0.1', '[::ffff:127.0.0.1]')),
  );
  const { stdout } = await compare(
    [],
    [...short, '--i-own-this-target', ...urls.flatMap((url) => ['--backend', url])],
  );
  expect([stdout, servers.flatMap(({ requests }) => requests)]).toEqual([
    expect.stringContaining('is not trusted'),
    [],
  ]);
});
