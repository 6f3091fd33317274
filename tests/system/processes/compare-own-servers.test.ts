import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, jest, test } from '@jest/globals';
import { TemporaryNginx } from '#compare/nginx/temporary-nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { tristate } from '../e2e/shop.js';
import { newCertificateForTest } from '../integration/certificate-for-test.js';
import { compare, OwnServer } from './own-servers-for-test.js';

jest.setTimeout(180_000);
const folder = newTempFolder();
/** A busy machine must not turn a slow response into an error. */
const short = ['--rate', '40', '--rounds', '1', '--seconds', '1', '--timeout', '30s'];
const two = ['--strategies', 'round-robin,weighted', '--weights', '3,1'];

function save(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function newTls() {
  const { key, certificate } = newCertificateForTest(folder);
  return { key, cert: certificate };
}

const logLine = (request, status) =>
  `::1 - - [05/Jan/2027:10:00:00 +0000] "${request} HTTP/1.1" ${status} 2 "-" "-"\n`;
const log = [
  logLine('GET /items/7?token=s3cret', 200),
  logLine('HEAD /old', 302),
  logLine('DELETE /items/7', 204),
];
const shopStatus = (url) => (url === '/old' ? 302 : 200);

test("a candidate beats the user's block on the user's log, and works in a configuration with its own headers", async () => {
  // Errors decide, and one server fails exactly every second request. So no timing can change the winner.
  let count = 0;
  const failing = (url) => (++count % 2 === 0 ? 503 : shopStatus(url));
  const servers = [shopStatus, failing].map((status) => Object.assign(new OwnServer(5), { status }));
  const addresses = await Promise.all(servers.map(async (server) => new URL(await server.listen()).host));
  const mine = save(
    'mine.conf',
    `upstream app { ${addresses.map((one) => `server ${one};`).join(' ')} keepalive 8; }`,
  );
  const html = join(folder, 'report.html');
  const files = [
    '--requests',
    save('access.log.gz', gzipSync(log.join(''))),
    '--candidate',
    mine,
    '--html',
    html,
  ];
  const rounds = [
    '--strategies',
    'retry',
    '--rate',
    '100',
    '--rounds',
    '6',
    '--seconds',
    '1',
    '--timeout',
    '30s',
  ];
  const keptOpen = servers.map((server) => ({ listen: () => server.listen(), close: () => undefined }));
  const [port, healthPort] = await findFreePorts(2);
  let nginx;
  try {
    const { exitCode, result, stdout, stderr } = await compare(keptOpen, [...files, ...rounds]);
    expect([exitCode, result]).toMatchObject([
      0,
      {
        outcome: 'better',
        winners: ['retry'],
        baseline: 'mine.conf',
        requestCounts: { leftOut: { writes: 1 } },
      },
    ]);
    const [best] = result.strategies;
    expect([best.errors, best.duel.gains.errors.low > 0]).toEqual([0, true]);
    expect(best.paths.map(({ name }) => name)).toEqual(['GET /items/*', 'HEAD /old']);
    expect(servers.flatMap(({ requests }) => requests).filter(({ method }) => method === 'DELETE')).toEqual(
      [],
    );
    const page = readFileSync(html, 'utf8');
    for (const text of [
      result.nginxVersion,
      result.date.slice(0, 10),
      '--candidate',
      'Why retry wins',
      'HEAD /old',
    ])
      expect(page).toContain(text);
    expect(stdout + stderr + page).not.toContain('s3cret');

    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (kind) => `${kind}_temp_path ${kind};`,
    );
    nginx = new TemporaryNginx(`daemon off; pid nginx.pid; error_log stderr; events {}
      http { access_log off; ${temporary.join(' ')} ${result.nginxConfig}
        server { listen 127.0.0.1:${healthPort}; return 200; }
        server { listen 127.0.0.1:${port};
          proxy_set_header Host shop.test; proxy_set_header X-Forwarded-For $remote_addr;
          location / { ${result.location.join('\n')} } } }`);
    expect(await nginx.starts(healthPort)).toBe(true);
    await (await fetch(`http://127.0.0.1:${port}/pasted`)).text();
    expect(
      servers.flatMap(({ requests }) => requests).find(({ url }) => url === '/pasted').headers,
    ).toMatchObject({
      host: 'shop.test',
      'x-forwarded-for': '127.0.0.1',
    });
  } finally {
    await nginx?.close();
    for (const server of servers) server.close();
  }
});

test('sends the request as given over HTTPS, keeps the rate, names a failing path, and advises nothing after one round', async () => {
  const tls = newTls();
  const status = (url) => (url === '/gone' ? 404 : 200);
  const servers = [5, 5].map((ms) => Object.assign(new OwnServer(ms, tls), { status }));
  const html = join(folder, 'https.html');
  const headers = ['Host: shop.test', 'Authorization: Bearer s3cret', 'api_key: s3cret'].flatMap((line) => [
    '--header',
    line,
  ]);
  const paths = ['--get', '/search?q=a s3cret', '/list', '/gone'];
  const { exitCode, result, stdout, stderr } = await compare(servers, [
    ...short,
    ...two,
    ...headers,
    '--html',
    html,
    ...paths,
  ]);
  for (const { requests } of servers)
    expect(requests.find(({ url }) => url === '/search?q=a%20s3cret').headers).toMatchObject({
      host: 'shop.test',
      authorization: 'Bearer s3cret',
      api_key: 's3cret',
    });
  const weighted = result.strategies.find(({ strategy }) => strategy === 'weighted');
  expect(weighted.servers.map(({ share }) => share)).toEqual([
    expect.closeTo(0.75, 1),
    expect.closeTo(0.25, 1),
  ]);
  expect(weighted.nginxConfig).toContain('underscores_in_headers on;');
  expect([exitCode, result]).toMatchObject([2, { outcome: 'unknown', winners: [], nginxConfig: '' }]);
  expect(result.servers[0]).toMatchObject({ isAtCeiling: true });
  const times = servers.flatMap(({ requests }) => requests.map(({ atMs }) => atMs));
  expect(times.length).toBeLessThanOrEqual((40 * (Math.max(...times) - Math.min(...times))) / 1_000 + 1);
  const page = readFileSync(html, 'utf8');
  expect(page).toMatch(/GET \/gone fails under every candidate.*status 404/);
  expect(stdout + stderr + page).not.toContain('s3cret');
});

test("names nginx's reason for a server that it cannot talk to", async () => {
  const large = Object.assign(new OwnServer(1), { headers: { 'x-large': 'x'.repeat(20_000) } });
  const doubt = { code: 'server-fails', error: expect.stringMatching(/^status 502.*too big header/) };
  expect(await compare([new OwnServer(5), large], short)).toMatchObject({
    exitCode: 2,
    result: { outcome: 'unknown', winners: [], strategies: [], doubts: [doubt] },
  });
});

test('names a server that dies during the rounds, although nginx hides that from the clients', async () => {
  const dying = new OwnServer(5);
  const { exitCode, result } = await compare([new OwnServer(5), dying], [...short, ...two], (text) => {
    if (text.includes('comparing')) dying.close();
  });
  expect([exitCode, result.winners, result.doubts[0]]).toMatchObject([2, [], { code: 'server-died' }]);
});

test('leaves no process after SIGINT', async () => {
  let [pid, children] = [0, []];
  // nginx runs as long as it waits for this response.
  const interrupting = new OwnServer(() => {
    if (children.length > 0) return 1;
    children = execFileSync('pgrep', ['-P', String(pid), 'nginx'], { encoding: 'utf8' })
      .trim()
      .split('\n');
    process.kill(pid, 'SIGINT');
    return 1;
  });
  const { exitCode } = await compare([interrupting, new OwnServer(5)], short, (_, own) => (pid = own));
  expect([exitCode, children.length]).toEqual([130, 1]);
  expect(() => process.kill(Number(children[0]), 0)).toThrow('ESRCH');
});

test.each([
  [['--backend', 'http://shop.example:3001'], '--i-own-this-target'],
  [['--backend', 'http://ann:s3cret@127.0.0.1:1'], 'contains a log-in'],
  [['--backend', 'http://127.0.0.1:1/search'], 'Name the path with --get'],
  [['--backend', 'http://127.0.0.1:1', '--header', 'Host: a;b'], 'Host must be a name'],
  [[], 'Name 2 to 16 servers'],
])('refuses %j before any request', async (options, message) => {
  const server = new OwnServer(5);
  const { exitCode, stdout, stderr } = await compare([server], options);
  expect([exitCode, stdout, server.requests]).toEqual([1, expect.stringContaining(message), []]);
  expect(stdout + stderr).not.toContain('s3cret');
});

test('`load` sends a file of requests over HTTPS, with their bodies if writes are allowed', async () => {
  const server = Object.assign(new OwnServer(1, newTls()), { status: shopStatus });
  const write = { method: 'PUT', path: '/items/7', headers: { 'X-Tenant': 'blue' }, body: '茶' };
  const file = save('requests.jsonl', `${log[0]}${log[1]}${JSON.stringify(write)}`);
  const options = [
    '--requests',
    file,
    '--allow-writes',
    '--rate',
    '40',
    '--duration',
    '1',
    '--warm-up',
    '0',
    '--json',
  ];
  try {
    // A busy machine may miss the schedule, which changes only the exit code.
    const { stdout } = await tristate(['load', '--url', await server.listen(), ...options]);
    const { errors, kinds, outcomes } = JSON.parse(stdout);
    expect([errors.total, outcomes.success]).toEqual([0, 40]);
    expect(Object.keys(kinds).sort()).toEqual(['GET /items/*', 'HEAD /old', 'PUT /items/*']);
    expect(server.requests.find(({ method }) => method === 'PUT')).toMatchObject({
      body: '茶',
      headers: { 'x-tenant': 'blue' },
    });
    expect(stdout).not.toContain('s3cret');
  } finally {
    server.close();
  }
});
