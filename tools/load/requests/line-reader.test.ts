import { expect, test } from '@jest/globals';
import { LineReader } from './line-reader.js';

function read(lines: string[], options = {}) {
  const reader = new LineReader(lines, options);
  return { reader, parsed: lines.map((line) => reader.read(line)) };
}

const combined = (request: string, rest = '200 612 "-" "curl/8.5"') =>
  `203.0.113.7 - - [05/Jan/2027:11:00:00 +0100] "${request} HTTP/1.1" ${rest}`;
const atMs = Date.parse('2027-01-05T10:00:00Z');

test.each([
  [
    'ingress-nginx',
    '{"time": "2027-01-05T10:00:00+00:00", "status": 200, "vhost": "shop.test", "path": "/search", "request_query": "q=mug", "method": "GET"}',
    { path: '/search?q=mug', statuses: [200], logged: { atMs, host: 'shop.test' } },
  ],
  [
    'vegeta',
    '{"method": "POST", "url": "http://127.0.0.1/cart", "header": {"X-Tenant": ["blue"]}, "body": "eyJza3UiOiJNVUcifQ=="}',
    { method: 'POST', path: '/cart', headers: ['X-Tenant: blue'], body: '{"sku":"MUG"}' },
  ],
  [
    'Caddy',
    '{"ts": 1799143200.1, "request": {"method": "GET", "host": "shop.test", "uri": "/search?q=mug"}, "status": 200}',
    { path: '/search?q=mug', statuses: [200], logged: { atMs: atMs + 100 } },
  ],
  [
    'an ALB',
    'h2 2027-01-05T10:00:00.000000Z app/shop/0123 203.0.113.7:40000 127.0.0.1:3001 0.001 0.008 0.000 302 302 498 1485 "GET https://shop.test:443/cart HTTP/2.0" "curl/8.5" - - - "Root=1-0-0"',
    { path: '/cart', statuses: [302], logged: { atMs, host: 'shop.test:443', client: '203.0.113.7' } },
  ],
  [
    'tabs',
    '203.0.113.7\t05/Jan/2027:10:00:00 +0000\tGET /cart HTTP/1.1\t0.004\t302\t612',
    { path: '/cart', statuses: [302] },
  ],
  [
    'Apache',
    combined('GET /search?q=\\"blue+mug\\"', '200 612 "-" "x \\"y\\""'),
    { path: '/search?q=%22blue+mug%22', logged: { atMs } },
  ],
  ['Apache, with a backslash', combined('GET /a\\\\b'), { path: '/a%5Cb' }],
  [
    'docker compose',
    'web-1  | {"request": "GET /cart HTTP/1.1", "status": "302"}',
    { path: '/cart', statuses: [302] },
  ],
  [
    'any format with "$request" $status',
    'a|b|"GET /cart HTTP/1.1" 302|c',
    { path: '/cart', statuses: [302] },
  ],
])('reads a line of %s', (_, line, request) => expect(read([line]).parsed).toMatchObject([request]));

test('the messages of the official image, and lines that are cut or joined, are no requests', () => {
  const good = Array.from({ length: 4 }, () => combined('GET /a'));
  const bad = [
    '/docker-entrypoint.sh: Configuration complete; ready for start up',
    '/other: text',
    combined('GET /b', '200 6'),
    good[0] + good[1],
  ];
  expect(read([...bad, ...good]).parsed.map((one) => 'problem' in one)).toEqual([
    ...bad.map(() => true),
    ...good.map(() => false),
  ]);
});

test.each([
  [
    '$status|$request_method|$host|$uri$is_args$args|$upstream_addr',
    '404|HEAD|shop.test|/a?b=1|10.0.0.1:80, 10.0.0.2:80',
  ],
  [
    '$request_method $scheme://$host$request_uri $http_user_agent [$status] $upstream_addr',
    'HEAD https://shop.test/a?b=1 Mozilla/5.0 (X11) [404] unix:/a',
  ],
  [
    '{"m":"$request_method","h":"$host","u":"$request_uri","s":$status,"up":"$upstream_addr"}',
    '{"m":"HEAD","h":"shop.test","u":"/a?b=1","s":404,"up":"a"}',
  ],
])('reads the format %s from a configuration, or as typed', (text, line) => {
  for (const options of [
    { knownFormats: [{ name: 'main', text }] },
    { logFormat: text },
    { logFormat: `log_format main '${text}';` },
  ])
    expect(read([line], options).parsed).toMatchObject([
      { method: 'HEAD', path: '/a?b=1', statuses: [404], logged: { host: 'shop.test', hasUpstream: true } },
    ]);
});

test('names the keys that it does not use, and never takes a write for a GET', () => {
  const { reader, parsed } = read([
    '{"path": "/a", "cookies": {"id": 7}}',
    '{"path": "/a", "action": "DELETE"}',
  ]);
  expect([[...reader.unusedFields], parsed[1]]).toEqual([
    ['cookies', 'action'],
    { problem: expect.stringContaining('no "method"') },
  ]);
  expect(() => read([], { logFormat: '$request_uri $status' })).toThrow('It needs $request');
});
