import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { describeRequests, readRequests } from './read-requests.js';
import { toKinds } from './request-kinds.js';
import { maxSampled } from './samples.js';

const folder = newTempFolder();

function read(content: string | Buffer, options = {}) {
  writeFileSync(join(folder, 'requests'), content);
  return readRequests(join(folder, 'requests'), { allowWrites: false, seed: 1, ...options });
}

const logLine = (request, status = 200) =>
  `203.0.113.7 - - [05/Jan/2027:10:00:00 +0000] "${request}" ${status} 612 "-" "Mozilla/5.0 (X11; Linux)"\n`;
const log = [
  logLine('GET /search?q=\\xE8\\x8C\\xB6 HTTP/1.1'),
  logLine('HEAD /old HTTP/2.0', 302),
  logLine('POST /orders HTTP/1.1', 201),
  logLine('GET /orders/1?_method=DELETE HTTP/1.1'),
  logLine('\\x16\\x03\\x01', 400),
  logLine('GET http://elsewhere.example/scan HTTP/1.1', 404),
].join('');

test.each([
  ['plain', log],
  ['gzipped', gzipSync(log)],
  ['packed with zstd', zstdCompressSync(log)],
  ['two gzipped files in a row', Buffer.concat([gzipSync(log.slice(0, 50)), gzipSync(log.slice(50))])],
  ['saved by Windows', Buffer.from(`\uFEFF${log.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['with the prefix of a container', log.replace(/^(?=.)/gm, 'nginx-1  | shop.test:443 ')],
  ['wrapped by Docker', log.replace(/.+/g, (line) => JSON.stringify({ log: `${line}\n`, stream: 'stdout' }))],
])('reads an access log: %s', async (_, content) => {
  const { requests, counts } = await read(content);
  expect(requests).toMatchObject([
    { method: 'GET', path: '/search?q=%E8%8C%B6', statuses: [200] },
    { method: 'HEAD', path: '/old', statuses: [302] },
    { method: 'GET', path: '/scan', statuses: [404] },
  ]);
  expect(describeRequests(counts)).toMatch(
    /3 requests.*2 requests that may write.*1 unusable line \(line 5: /,
  );
});

test('reads a list of paths', async () => {
  const { requests } = await read(
    '# mugs\n/a  # blue\n\n  /b c \nHEAD /d\n"/e?f=1,2"\nhttps://shop.test/g#top',
  );
  expect(requests.map(({ method, path }) => `${method} ${path}`)).toEqual([
    'GET /a',
    'GET /b%20c',
    'HEAD /d',
    'GET /e?f=1,2',
    'GET /g',
  ]);
});

test('finds the method of a JSON log under its usual keys', async () => {
  const lines = [
    { http_method: 'DELETE', uri: '/users/7' },
    { verb: 'post', uri: '/cart' },
    { verb: 'GET', uri: '/a' },
  ];
  const { requests, counts } = await read(lines.map((line) => JSON.stringify(line)).join('\n'));
  expect([requests.map(({ path }) => path), counts.leftOut.writes]).toEqual([['/a'], 2]);
});

test('reads JSON lines and an access log in JSON, and sends writes only if they are allowed', async () => {
  const lines = [
    { method: 'post', path: '/a', headers: { Cookie: 'a=1', 'Content-Length': '99' }, body: { b: 1 } },
    { request: 'GET /b HTTP/1.1', status: '404' },
    { request_method: 'GET', uri: '/c', args: 'd=1' },
    { path: '/smuggled', headers: { a: 'b\r\n\r\nDELETE / HTTP/1.1' } },
  ];
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  expect((await read(text)).counts.leftOut).toMatchObject({ writes: 1, unreadable: 1 });
  expect((await read(text, { allowWrites: true })).requests).toEqual([
    {
      method: 'POST',
      path: '/a',
      headers: ['Cookie: a=1', 'Content-Type: application/json'],
      body: '{"b":1}',
    },
    { method: 'GET', path: '/b', headers: [], statuses: [404] },
    { method: 'GET', path: '/c?d=1', headers: [] },
  ]);
});

test("leaves out what nginx has served and what the user skips, and knows the log's rate", async () => {
  const lines = [
    '0 GET /static/a -',
    '0 GET /api/1/a b:1',
    '1 GET /api/2/b b:1',
    '1 GET /api/3/a b:1',
    '3 GET /shop b:1',
  ];
  const { requests, counts } = await read(lines.map((line) => `179914320${line}`).join('\n'), {
    logFormat: '$msec $request_method $request_uri $upstream_addr',
    needsUpstream: true,
    only: ['/api', '/static'],
    skip: ['/api/*/b'],
  });
  expect(requests.map(({ path }) => path)).toEqual(['/api/1/a', '/api/3/a']);
  expect(counts).toMatchObject({ rate: 0.5, leftOut: { servedByNginx: 1, otherPaths: 2 } });
});

test('samples the whole of a long file evenly', async () => {
  const { requests, counts } = await read(
    Array.from({ length: 100_000 }, (_, index) => `/${index}`).join('\n'),
  );
  expect([counts.usable, requests.length]).toEqual([100_000, maxSampled]);
  const early = requests.filter(({ path }) => Number(path.slice(1)) < 25_000);
  expect(early.length / maxSampled).toBeCloseTo(0.25, 1);
});

test.each([
  ['', 'no request to send'],
  [logLine('POST /a HTTP/1.1'), '--allow-writes'],
  ['token s3cret\nmore prose\n/a', 'The first is line 1: it is not a line of an access log'],
  ['[\n  {\n    "path": "/a"\n  }\n]', 'Most lines'],
  ['2027/01/05 10:00:00 [error] 7#7: *1 open() failed, request: "GET /s3cret HTTP/1.1"', 'error log'],
  [gzipSync(log).subarray(0, 60), 'cut off'],
  ['x'.repeat(2 ** 21), 'more than 1 MiB'],
])('names the cause of a file without requests: %#', async (content, cause) => {
  const { message } = await read(content).catch((error) => error);
  expect(message).toContain(cause);
  expect(message).not.toContain('s3cret');
});

test('the names of paths contain no token, and an overload stays an error', async () => {
  const lines = [
    ...Array.from({ length: 200 }, (_, index) => logLine(`GET /api/v2/items/${index}?token=s3cret HTTP/1.1`)),
    ...Array.from({ length: 50 }, () => logLine('GET /reset/Xk3s3cret/form HTTP/1.1', 302)),
    logLine('GET /reset/Xk3s3cret/form HTTP/1.1', 503),
    logLine('GET /invite/secretword HTTP/1.1'),
  ];
  const kinds = toKinds((await read(lines.join(''))).requests, []);
  expect(kinds.map(({ name, weight }) => [name, weight])).toEqual([
    ['GET /api/v2/items/*', 200],
    ['GET /reset/*/form', 51],
    ['GET /*', 1],
  ]);
  expect(kinds[1].recorded.at(-1).statuses).toEqual([302]);
});
