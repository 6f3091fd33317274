import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';
import { canDerive, deriveCandidate, newDefaultCandidate, renderCandidate } from './candidate.js';
import { readCandidate } from './read-candidate.js';
import { parseConfig, renderConfig } from './syntax.js';

const folder = newTempFolder();
const servers = [3001, 3002].map((port) => ({ name: `localhost:${port}`, address: `127.0.0.1:${port}` }));
const usual = newDefaultCandidate(servers, undefined);
const tuning = { servers, weights: [3, 1], retried: [503] };

function read(text: string) {
  writeFileSync(join(folder, 'mine.conf'), text);
  return readCandidate(join(folder, 'mine.conf'), servers, usual);
}

const site = `
upstream app { # two servers
  ip_hash;
  server localhost:3001 weight=2 max_fails=3;
  server 127.0.0.1:3002;
}
server {
  listen 443 ssl;
  access_log /var/log/nginx/shop.log;
  proxy_read_timeout 5s;
  proxy_set_header Host $host;
  location /static/ { root /srv; }
  location / { proxy_pass http://app; proxy_read_timeout '9s'; }
}`;

test('takes the upstream and its location from a site, with what the location inherits', () => {
  const { candidate, ignored } = read(site);
  expect(renderCandidate(candidate)).toMatchObject({
    nginxConfig:
      'upstream app {\n    ip_hash;\n    server 127.0.0.1:3001 weight=2 max_fails=3;\n    server 127.0.0.1:3002;\n}\n',
    location: ['proxy_pass http://app;', 'proxy_read_timeout 9s;', 'proxy_set_header Host $host;'],
  });
  expect(ignored).toEqual(['listen', 'access_log', 'location', 'root']);
});

test("a built-in candidate changes only the balancing of the user's block", () => {
  const { nginxConfig, location } = renderCandidate(
    deriveCandidate('least-conn-retry', read(site).candidate, tuning),
  );
  expect(nginxConfig).toContain('least_conn;\n    server 127.0.0.1:3001 weight=3 max_fails=0;');
  expect(nginxConfig).not.toContain('ip_hash');
  expect(location).toEqual(
    expect.arrayContaining(['proxy_read_timeout 9s;', 'proxy_next_upstream error timeout http_503;']),
  );
});

test('a printed candidate reads back as the same candidate', () => {
  const text = renderCandidate(deriveCandidate('retry', usual, tuning));
  const { candidate } = read(`${text.nginxConfig}location / {\n${text.location.join('\n')}\n}`);
  expect(text.location.join()).not.toContain('proxy_set_header');
  expect(renderCandidate(candidate)).toEqual(text);
});

test('names the version that a candidate needs', () => {
  const needs = (name) => renderCandidate(deriveCandidate(name, usual, tuning)).needsNginx;
  expect(['least-conn', 'random-two', 'least-time'].map(needs)).toEqual(['1.9.0', '1.15.1', '1.31.0']);
  expect(['1.9.9', '1.31.2'].map((version) => canDerive('least-time', usual, version))).toEqual([
    false,
    true,
  ]);
});

const upstream = 'upstream app { server 127.0.0.1:3001; }\n';

test.each([
  ['upstream app { server 127.0.0.1:9; }', 'not among those of --backend'],
  ['upstream app { server unix:/tmp/a.sock; }', 'not among those of --backend'],
  ['upstream app { server localhost:3001 resolve; }', 'cannot have "resolve"'],
  ['upstream app { state /tmp/a; }', 'may not use "state"'],
  [`${upstream}proxy_pass http://127.0.0.1:9;`, 'line 2: proxy_pass may only name'],
  [`${upstream}proxy_pass http://app:9;`, 'proxy_pass may only name'],
  [`${upstream}proxy_pass http://app$arg_to;`, 'proxy_pass may only name'],
  [`${upstream}proxy_store /tmp/a;`, 'may not use "proxy_store"'],
  [`${upstream}location / { proxy_pass http://app; "access_log" /tmp/a; }`, 'may not use "access_log"'],
  [`${upstream}location / { proxy_pass http://app; include proxy_params; }`, 'Paste the lines'],
  [`${upstream}location / { proxy_pass http://app; if ($a) { return 200; } }`, 'may not use "if"'],
  [`${upstream}map $a $b { include /tmp/a; }`, 'may not use "include"'],
  [`${upstream}${upstream}`, 'one upstream block'],
  ['upstream app {\n server 127.0.0.1:3001\n}', 'line 2: a semicolon is missing'],
  ['upstream app { server 127.0.0.1:3001;', 'a } is missing'],
  ['proxy_set_header Connection “”;', 'curly quote'],
  ['# nothing', 'neither an upstream'],
  ['user www-data; http { include sites-enabled/*; }', 'Name the file of your site'],
  ['least_conn; server 127.0.0.1:3001;', 'into upstream backend'],
])('refuses %j', (text, cause) => expect(() => read(text)).toThrow(cause));

test.each(['a; access_log /tmp/a', 'a" b', 'a\\', '\\"; }', '#', '', '${a}b', '~^\\d+$'])(
  'the word %j stays one word',
  (word) => {
    const [directive] = parseConfig(renderConfig([{ words: ['add_header', word] }]).join());
    expect(directive.words).toEqual(['add_header', word]);
  },
);
