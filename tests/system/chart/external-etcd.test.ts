import { describe, expect, it } from '@jest/globals';
import { ChartCopy, objectsOf, render, template } from './render.js';

const url = 'https://etcd.example';
const external = ['store.replicas=0', `store.external="${url}"`];

describe('a release with an external etcd', () => {
  it('gives the login and the certificates to the two services that use it', () => {
    const rendered = render(
      undefined,
      ...external,
      'store.user="shop"',
      'secrets.existingStore="my-login"',
      'store.caSecret="my-ca"',
      'store.clientCertSecret="my-client"',
    );
    const users = objectsOf(rendered).filter((object) => JSON.stringify(object).includes('"my-'));
    expect(users.map(({ metadata }) => metadata.name)).toEqual([
      'tristate-control-plane',
      'tristate-database-failover',
    ]);
    for (const text of users.map((object) => JSON.stringify(object))) {
      expect(text).toContain('"TRISTATE_STORE_USER","value":"shop"');
      expect(text).toContain('"TRISTATE_STORE_PREFIX","value":"/tristate/shops/shop/tristate/"');
      const folders = text.match(/(?<=TRISTATE_STORE_\w+_FILE","value":")[^"]+(?=\/)/g) ?? [];
      expect(folders).toHaveLength(4);
      for (const folder of folders) expect(text).toContain(`"mountPath":"${folder}"`);
    }
  });

  it.each([
    ['use https://', ['store.external="http://etcd.example"', 'store.caSecret="ca"']],
    ['secrets.existingStore', ['store.user="shop"']],
  ])('is rejected with "%s"', (message, sets) => {
    expect(template(undefined, ...external, ...sets).errors).toContain(message);
  });

  it.each<[string, string, Record<string, string>, string[]]>([
    ['version 0.1 has used the etcd', '/tristate/', { TRISTATE_STORE_URLS: url }, []],
    ['a prefix is installed', '/a/', { TRISTATE_STORE_URLS: url, TRISTATE_STORE_PREFIX: '/a/' }, []],
    [
      'it had its own store',
      '/tristate/shops/shop/tristate/',
      { TRISTATE_STORE_URLS: 'http://tristate-store-1.tristate-store:2379' },
      [],
    ],
    ['Argo CD may be upgrading it', '/tristate/', {}, ['secrets.existingKeys="keys"']],
    ['the values name one', '/b/', { TRISTATE_STORE_PREFIX: '/a/' }, ['store.prefix="/b/"']],
  ])('has, if %s, the prefix %s', (_, prefix, variables, sets) => {
    const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
    const installed = JSON.stringify(
      JSON.stringify({ spec: { template: { spec: { containers: [{ env }] } } } }),
    );
    const copy = new ChartCopy();
    copy.write(
      'templates/prefix.yaml',
      () =>
        `chosen: {{ include "tristate.storePrefix" (dict "root" . "installed" (fromJson ${installed})) }}`,
    );
    const { output, errors } = copy.template(...external, ...sets);
    copy.remove();
    expect(/^chosen: (.*)/m.exec(output)?.[1] ?? errors).toBe(prefix);
  });
});

it('keeps Kubernetes from expanding $(NAME) in the values, also after an upgrade', () => {
  const sets = [
    'store={"replicas":0,"external":"http://etcd:2379","user":"$(POD_IP)"}',
    'secrets.existingStore="etcd"',
  ];
  const installed = objectsOf(
    render(undefined, ...sets, 'store.prefix="/$(POD_NAME)/$$/"', 'redis.externalUrl="redis://$(POD_IP)"'),
  );
  expect(JSON.stringify(installed)).toContain('"redis://$$(POD_IP)"');
  const copy = new ChartCopy();
  copy.install(...installed);
  const upgraded = objectsOf(copy.template(...sets).output);
  copy.remove();
  for (const objects of [installed, upgraded])
    for (const value of ['"$$(POD_IP)"', '"/$$(POD_NAME)/$$$$/"', '"$(POD_IP):9090"'])
      expect(JSON.stringify(objects)).toContain(value);
});
