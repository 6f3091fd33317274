import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { keyFilesOf } from '#contract/key-files.js';
import { serviceNames, type ServiceName } from '#contract/service-names.js';
import { hashOfKey } from '#service-kit/auth/callers.js';
import { Tokens } from '#service-kit/auth/tokens.js';
import { readSecrets, type Secrets } from '#service-kit/config/read-secrets.js';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, template, type Outcome } from './render.js';
import { root } from './tools.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

type SecretData = Readonly<Record<string, string>>;

const folder = newTempFolder();

const dataOf = ({ output }: Outcome): SecretData =>
  objectsOf(output).find(({ metadata }) => metadata.name === 'tristate-keys')?.data ?? {};

/** The files that each component mounts from the Secret with the keys. */
function mountsOf({ output }: Outcome): Map<string, { key: string; path: string }[]> {
  return new Map(
    workloadsOf(objectsOf(output)).map(({ component, pod }) => {
      const volume = JSON.stringify(pod.volumes?.find(({ name }) => name === 'secrets') ?? {});
      const items = [...volume.matchAll(/"key":"(.+?)","path":"(.+?)"/g)];
      return [component, items.map(([, key = '', file = '']) => ({ key, path: file }))];
    }),
  );
}

function holdersOf(rendered: Outcome, key: string): string[] {
  return [...mountsOf(rendered)]
    .flatMap(([name, items]) => (items.some((item) => item.key === key) ? [name] : []))
    .sort();
}

/** Writes the volume of a service, and reads it as its process does. */
function secretsOf(rendered: Outcome, service: ServiceName, data = dataOf(rendered)): Secrets {
  const volume = mkdtempSync(path.join(folder, service));
  for (const { key, path: file } of mountsOf(rendered).get(service) ?? []) {
    const value = data[key];
    if (value !== undefined) writeFileSync(path.join(volume, file), value, 'base64');
  }
  return readSecrets(volume, service);
}

const tokensOf = ({ tokenKey, tokenPublicKey }: Secrets): Tokens => new Tokens(tokenKey, tokenPublicKey);

/** Renders the chart as if the cluster had a Secret with this data. */
function upgrade(data: SecretData, ...sets: string[]): Outcome {
  return renderBeside(data, '--is-upgrade', ...sets.flatMap((set) => ['--set-json', set]));
}

function renderBeside(data: SecretData, ...options: string[]): Outcome {
  const copy = new ChartCopy();
  for (const file of ['templates/_keys.tpl', 'templates/secrets.yaml'])
    copy.write(file, (text) =>
      text.replaceAll(/lookup "v1" "Secret" [^|]+/g, `fromJson \`${JSON.stringify({ data })}\` `),
    );
  const rendered = copy.templateOf('tristate', ...options);
  copy.remove();
  return rendered;
}

const installed = template(undefined);
const services = serviceNames.filter((service) => mountsOf(installed).has(service));
const principal = { accountId: randomUUID(), owner: 'alice' };
const text = (key: string): string => Buffer.from(dataOf(installed)[key] ?? '', 'base64').toString();

describe('a new release', () => {
  it('gives the signing key and the admin token only to the pods that use them', () => {
    expect(holdersOf(installed, 'token-key')).toEqual(['account']);
    expect(holdersOf(installed, 'admin-token')).toEqual([
      'console',
      'control-plane',
      'database-failover',
      'front-door',
      'postgres',
      'store',
      'test',
    ]);
    expect(holdersOf(template('stages/04-load-balancer.yaml'), 'admin-token')).toEqual(['console', 'test']);
  });

  it.each(services)('gives %s the same keys as the launcher and Compose do', (service) => {
    const files = new Set(
      mountsOf(installed)
        .get(service)
        ?.map((item) => item.path),
    );
    expect(files).toEqual(new Set([...keyFilesOf(service, 'separate'), 'callers.json', 'service-key']));
    expect(secretsOf(installed, service).adminTokenHash).toBe(hashOfKey(text('admin-token')));
  });

  it('has a public key with which the order service verifies the tokens of the account service', () => {
    const token = tokensOf(secretsOf(installed, 'account')).issue(principal);
    expect(tokensOf(secretsOf(installed, 'order')).verify(token)).toEqual(principal);
    const changed = { ...dataOf(installed), 'token-key': btoa('k'.repeat(64)) };
    expect(() => secretsOf(installed, 'account', changed)).toThrow('does not belong to token-key');
  });

  it('keeps all keys at an upgrade', () => {
    expect(dataOf(upgrade(dataOf(installed)))).toEqual(dataOf(installed));
  });
});

describe('a Secret of version 0.1', () => {
  const added = ['token-public-key', 'session-key', 'admin-token-hash'];
  const former = Object.fromEntries(
    Object.entries(dataOf(installed)).filter(([key]) => !added.includes(key)),
  );
  const own = 'secrets.existingKeys="shop-keys"';
  const separate = 'secrets.keyLayout="separate"';

  it.each([
    ['the chart', []],
    ['the user', [own]],
  ])('from %s keeps its tokens and sessions valid', (_, sets) => {
    const rendered = upgrade(former, ...sets);
    const data = { ...former, ...dataOf(rendered) };
    expect(added.filter((key) => !(key in data)).flatMap((key) => holdersOf(rendered, key))).toEqual([]);
    for (const service of services)
      expect(secretsOf(rendered, service, data).adminTokenHash).toBe(hashOfKey(text('admin-token')));
    const order = secretsOf(rendered, 'order', data);
    expect(tokensOf(order).verify(new Tokens(text('token-key')).issue(principal))).toEqual(principal);
    expect(order.sessionKey).toBe(text('token-key'));
    expect(holdersOf(rendered, 'token-key')).toEqual(['account', 'inventory', 'order', 'search']);
  });

  it('gets separate keys on request, or a message about the missing one', () => {
    const rendered = upgrade(former, separate);
    expect(holdersOf(rendered, 'token-key')).toEqual(['account']);
    // The other services have held the former key.
    expect(secretsOf(rendered, 'account').tokenKey).not.toBe(text('token-key'));
    expect(dataOf(rendered)['admin-token']).toBe(former['admin-token']);
    expect(upgrade(former, own, separate).errors).toContain('shop-keys has no token-public-key');
  });

  it('is refused for a new release', () => {
    expect(renderBeside(former, '--set-json', own).errors).toContain('shop-keys has no token-public-key');
  });

  it('gets a generated password for Redis', () => {
    const { output } = upgrade(former, own);
    expect(
      objectsOf(output).some(({ kind, metadata }) => kind === 'Secret' && metadata.name === 'tristate-redis'),
    ).toBe(true);
    expect(output).not.toContain('redis-password');
  });
});

it("names what a user's Secret lacks for the shop's own processes, before any pod is replaced", () => {
  const { 'control-plane.service-key': _, ...data } = dataOf(installed);
  const callers = btoa(atob(data['callers.json'] ?? '').replace('database-failover', 'another'));
  const own = ['secrets.existingKeys="keys"', 'secrets.existingDatabase="passwords"'];
  expect(
    upgrade({ ...data, 'callers.json': callers, 'replicator.password': 'eA==' }, ...own).errors,
  ).toContain(
    'lack control-plane.service-key in keys, database-failover in callers.json of keys, failover.password in passwords:',
  );
});

it("the upgrade guide's command gives a user's Secret the present names, with the same keys", () => {
  const current = { ...dataOf(installed), 'replicator.password': 'YQ==', 'failover.password': 'Yg==' };
  const former = (name: string): string =>
    name.replace('control-plane', 'registry').replace(/(database-)?failover/, 'supervisor');
  const data = Object.fromEntries(
    Object.entries(current).map(([key, value]) => [
      former(key),
      key === 'callers.json' ? btoa(former(atob(value))) : value,
    ]),
  );
  const guide = readFileSync(path.join(root, 'docs/reference/older-releases.md'), 'utf8');
  const script = /kubectl get secret .* node --eval '([^']+)'/.exec(guide)?.[1] ?? '';
  const input = JSON.stringify({ items: [{ data }] });
  const [renamed] = JSON.parse(
    execFileSync(process.execPath, ['--eval', script], { input, encoding: 'utf8' }),
  ).items;
  expect(renamed.data).toMatchObject(current);
  const own = ['secrets.existingKeys="keys"', 'secrets.existingDatabase="passwords"'];
  expect([data, renamed.data].map((one) => upgrade(one, ...own).status)).toEqual([1, 0]);
});
