import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { canDerive, deriveCandidate, renderCandidate, toCandidate } from './candidate.js';
import { toPatch } from './edits.js';
import { confineCandidate, renderHarness, workersOf } from './harness.js';
import { readUserConfig } from './read-candidates.js';
import { parseConfig, renderConfig } from './syntax.js';

const folder = newTempFolder();
const servers = [3001, 3002].map((port) => ({ name: `localhost:${port}`, address: `127.0.0.1:${port}` }));
const addresses = new Map(servers.map(({ address }) => [address, address]));
const tuning = { servers, weights: [3, 1], retried: [503] };
let trees = 0;

/** Reads the first of the files. */
function read(files: string | Record<string, string>, root = join(folder, String(++trees), 'nginx')) {
  const entries = Object.entries(typeof files === 'string' ? { 'mine.conf': files } : files);
  for (const [name, text] of entries) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const config = readUserConfig(join(root, entries[0][0]));
  return { ...toCandidate({ ...config, upstreamName: 'app', scheme: 'http', addresses }), root };
}

const harnessOf = (candidate) =>
  renderHarness(candidate, { port: 1, healthPort: 2, hasClients: false })
    .map(({ text }) => text.trim())
    .join('\n');
const upstream =
  'upstream app {\n\tip_hash;\n\tserver 127.0.0.1:3001 weight=2;  # new\n\tserver 127.0.0.1:3002;\n}\n';
const siteWith = (lines: string) =>
  `${upstream}server {\n  location / {\n    ${lines}\n    proxy_pass http://app;\n  }\n}`;
const tree = {
  'nginx.conf':
    'worker_processes 4;\nevents {}\nhttp {\n  include /etc/nginx/conf.d/*.conf;\n  include sites/*;\n}\n',
  'conf.d/upstreams.conf': upstream,
  'sites/shop':
    'server {\n  location / {\n    include snippets/proxy.conf;\n    proxy_pass http://app;\n  }\n}',
  'snippets/proxy.conf': 'proxy_read_timeout 9s;\n',
};
const dump = Object.entries(tree).map(
  ([name, text]) => `# configuration file /etc/nginx/${name}:\n${text}\n`,
);

test.each([
  ['nginx.conf with its includes', tree],
  ["the site's file in its tree", { 'sites/shop': '', ...tree }],
  [
    'the output of nginx -T',
    `nginx: the configuration file /etc/nginx/nginx.conf syntax is ok\n${dump.join('')}`,
  ],
  ['the files joined with cat', Object.values(tree).join('\n')],
])('reads a site as %s', (_, files) => {
  const harness = harnessOf(read(files));
  for (const line of [
    'worker_processes 4;',
    'ip_hash;',
    'server 127.0.0.1:3001 weight=2;',
    'proxy_read_timeout 9s;',
  ])
    expect(harness).toContain(line);
  expect(harness).not.toContain('zone');
});

test('a site without nginx.conf has the workers of a distribution', () => {
  expect([siteWith(''), `http { ${siteWith('')} }`].map((text) => workersOf(read(text)))).toEqual([
    'auto',
    '1',
  ]);
});

test.each([
  'proxy_store /secret;',
  '"access_log" /secret;',
  'error_log syslog:server=secret;',
  'root /secret;',
  'alias /secret;',
  'auth_basic_user_file /secret;',
  'ssl_certificate_key /secret;',
  'proxy_ssl_certificate_key /secret;',
  'proxy_temp_path /secret;',
  'client_body_temp_path /secret;',
  'proxy_bind secret;',
  'resolver secret;',
  'mirror /secret;',
  'perl secret;',
  'js_content secret;',
  'content_by_lua_block { secret("}") -- }\n [[ } ]] }',
  'a_future_directive secret;',
  'return 200 { secret; }',
  'fastcgi_pass secret:9000;',
  'grpc_pass secret:9000;',
  'if ($arg_a) { proxy_pass http://secret; }',
  'location /a { proxy_pass http://app.secret; }',
  'location /a { proxy_pass http://app:9/secret; }',
  'location /a { proxy_pass http://app@secret; }',
  'location /a { proxy_pass http://unix:/secret; }',
  'location /a { proxy_pass http://secret$request_uri; }',
])('nginx never gets %j, at any level', (line) => {
  const other =
    'upstream other { server secret; } stream { server { proxy_pass secret; } } load_module secret;';
  expect(harnessOf(read(`${other} ${line} server { ${line} } ${siteWith(line)}`))).not.toContain('secret');
});

test('names what it leaves out', () => {
  const { dropped, reasons } = confineCandidate(read(`gzip on; ${siteWith('limit_req zone=a; perl a;')}`));
  expect([[...dropped.incidental], [...dropped.influential], reasons[0].words]).toEqual([
    ['gzip'],
    ['limit_req'],
    ['perl', 'a'],
  ]);
});

test.each([
  [siteWith('set $Tristate__pass_0 http://127.0.0.1:9;'), 'reserved'],
  [siteWith('').replace('ip_hash', 'state /tmp/a'), 'an upstream with "state"'],
  [siteWith('').replace('weight', 'wieght'), 'a server with "wieght=2"'],
  [siteWith('include mine.conf;'), 'includes itself'],
  ['upstream app {\n server 127.0.0.1:3001\n}', 'a semicolon is missing'],
  ['upstream app { server 127.0.0.1:3001;', 'a } is missing'],
  ['proxy_set_header Connection “”;', 'curly quote'],
  ['# nothing', 'neither an upstream'],
  ['least_conn; server 127.0.0.1:3001;', 'into upstream backend'],
])('refuses %j', (text, cause) => expect(() => harnessOf(read(text))).toThrow(cause));

test.each(['a; access_log /tmp/a', 'a" b', 'a\\', '\\"; }', '#', '', '${a}b', '~^\\d+$', 'a\\\n\\n茶'])(
  'the word %j stays one word',
  (word) => {
    const [directive] = parseConfig(renderConfig([{ words: ['add_header', word] }]).join());
    expect(directive.words).toEqual(['add_header', word]);
  },
);

test('the diff has only the lines that change', () => {
  const base = read(tree);
  expect(toPatch(base.files, deriveCandidate('least-conn', base, tuning).files, true).diff).toBe(
    [
      '--- a/conf.d/upstreams.conf',
      '+++ b/conf.d/upstreams.conf',
      '@@ -1,5 +1,6 @@',
      ' upstream app {',
      '-\tip_hash;',
      '-\tserver 127.0.0.1:3001 weight=2;  # new',
      '+\tzone app 512k;',
      '+\tleast_conn;',
      '+\tserver 127.0.0.1:3001;  # new',
      ' \tserver 127.0.0.1:3002;',
      ' }',
      '',
    ].join('\n'),
  );
});

test.each([
  ['several files', tree],
  ['line ends of Windows', siteWith('proxy_next_upstream off;').replaceAll('\n', '\r\n')],
  ['one line', siteWith('').replace('# new', '').replace(/\s+/g, ' ')],
  ['a name with a space', { 'my site.conf': `\uFEFF${siteWith('')}` }],
])('patch makes the measured text of %s', (_, files) => {
  const base = read(files);
  const derived = deriveCandidate('least-conn-retry', base, tuning);
  const { diff, patchArguments } = toPatch(base.files, derived.files, true);
  execFileSync('patch', ['--fuzz=0', ...patchArguments], { input: diff });
  for (const [path, text] of derived.files.texts) expect(readFileSync(path, 'utf8')).toBe(text);
  expect(harnessOf(derived)).toContain('least_conn;\nserver 127.0.0.1:3001 weight=3 max_fails=0;');
  expect(harnessOf(derived).match(/proxy_next_upstream .*/g)).toEqual([
    'proxy_next_upstream error timeout http_503;',
  ]);
});

test('the diff names the target of a link, and a zone whose name is free', () => {
  const root = join(folder, 'linked');
  mkdirSync(join(root, 'sites-enabled'), { recursive: true });
  symlinkSync('../sites-available/shop', join(root, 'sites-enabled/shop'));
  const main = 'http { limit_req_zone $host zone=app:1m rate=1r/s; include sites-enabled/*; }';
  const base = read({ 'nginx.conf': main, 'sites-available/shop': siteWith('') }, root);
  const { diff } = toPatch(base.files, deriveCandidate('least-conn', base, tuning).files, true);
  expect(diff).toMatch(/^--- a\/sites-available\/shop\n[^]*zone app_upstream 512k;/);
});

test('names the version that treats a candidate as it was measured', () => {
  const base = read(siteWith(''));
  const needs = (name, version) => renderCandidate(deriveCandidate(name, base, tuning), version).needsNginx;
  expect([needs('least-conn', '1.24.0'), needs('random-two', '1.24.0')]).toEqual(['1.9.0', '1.15.1']);
  expect([needs('least-conn', '1.31.1'), needs('least-time', '1.31.1')]).toEqual(['1.29.7', '1.31.0']);
  expect(['1.9.9', '1.31.2'].map((version) => canDerive('least-time', base, version))).toEqual([false, true]);
});

test.each(['/etc/nginx/old.conf', '/etc/nginx/sites/shop'])(
  'takes a pasted heading of nginx -T for %s as the comment that it is',
  (path) => {
    const pasted = dump.map((file) => file.replace('shop:\n', `shop:\n# configuration file ${path}:\n`));
    expect(harnessOf(read(pasted.join('')))).toBe(harnessOf(read(dump.join(''))));
  },
);

test('writes a diff that applies beside a comment in Latin-1', () => {
  const base = read({ 'mine.conf': Buffer.from(`# Jürgen\n${siteWith('')}`, 'latin1') });
  const derived = deriveCandidate('least-conn', base, tuning);
  const { diff, diffEncoding, patchArguments } = toPatch(base.files, derived.files, true);
  execFileSync('patch', ['--fuzz=0', ...patchArguments], { input: Buffer.from(diff, diffEncoding) });
  expect(readFileSync(join(base.root, 'mine.conf'), 'latin1')).toMatch(/# Jürgen[^]*least_conn/);
});
