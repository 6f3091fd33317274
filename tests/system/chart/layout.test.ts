import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { brokenRules } from './naming-rules.js';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, render, template, templateOf } from './render.js';
import { chartFolder } from './tools.js';

const [cache, split, applications, services] = [
  '07-cache',
  '08-database-split',
  '09-application-split',
  '10-services',
].map((name) => `stages/${name}.yaml`);
const separate = 'postgres.layout="separate"';
const noVolumes = 'persistence.enabled=false';

const serversOf = (objects) => workloadsOf(objects).filter(({ component }) => component.endsWith('postgres'));
const find = (objects, kind, name) =>
  objects.find((one) => one.kind === kind && one.metadata.name === `tristate-${name}`);

function variablesOf(objects, name) {
  const { env } = workloadsOf(objects).find(({ component }) => component === name).pod.containers[0];
  return Object.fromEntries(env.map((variable) => [variable.name, variable.value]));
}

/** Renders a stage with further values, while the cluster has these objects. */
function renderOver(installed, file, ...sets) {
  const copy = new ChartCopy();
  copy.install(...installed);
  const options = ['--values', path.join(chartFolder, file), ...sets.flatMap((set) => ['--set-json', set])];
  const outcome = copy.templateOf('tristate', ...options, '--set', 'persistence.checkStorageClass=false');
  copy.remove();
  return outcome;
}

const upgrade = (from, to) => renderOver(objectsOf(render(...from)), ...to);

describe('the layout separate', () => {
  const objects = objectsOf(render('ci/separate-clusters-values.yaml', 'pods.drainOneAtATime=false'));
  const databases = ['account', 'coordinator', 'inventory', 'orders'];

  it.each(databases)('gives the database %s a cluster, with its own policy and budget', (database) => {
    const name = `${database}-postgres`;
    const own = { matchLabels: { 'app.kubernetes.io/component': name } };
    expect(find(objects, 'StatefulSet', name).spec).toMatchObject({ replicas: 2, selector: own });
    expect(find(objects, 'ConfigMap', name).data.databases).toBe(database);
    expect(find(objects, 'PodDisruptionBudget', name).spec).toMatchObject({ selector: own });
    expect(find(objects, 'NetworkPolicy', name).spec).toMatchObject({ podSelector: own });
    expect(variablesOf(objects, name).MEMBERS.match(/[\w-]+(?==)/g)).toEqual([`${name}-1`, `${name}-2`]);
  });

  it('has no shared cluster, and tells `helm test` the clusters', () => {
    expect(serversOf(objects)).toHaveLength(databases.length);
    expect(variablesOf(objects, 'test').POSTGRES_CLUSTERS.split(' ').sort()).toEqual(databases);
  });

  it("admits to a cluster only its database's services, its members, and the database failover", () => {
    const [{ from }] = find(objects, 'NetworkPolicy', 'inventory-postgres').spec.ingress;
    expect(from[0].podSelector.matchExpressions).toMatchObject([
      {
        operator: 'In',
        values: ['database-failover', 'inventory', 'inventory-canary', 'inventory-postgres', 'search'],
      },
    ]);
  });

  it('has no effect below stage 8', () => {
    expect(render(cache, separate)).toBe(render(cache));
  });

  it('applies the settings of `postgres` to all clusters, and those of a cluster to it alone', () => {
    const rendered = render(
      undefined,
      separate,
      'machines.overrides={"postgres":0.5,"orders-postgres":2}',
      'pods.overrides={"postgres":{"nodeSelector":{"disk":"ssd"}},"orders-postgres":{"nodeSelector":{"disk":"nvme"}}}',
    );
    const settings = serversOf(objectsOf(rendered)).map(
      ({ component, pod }) =>
        `${component} ${pod.nodeSelector.disk} ${pod.containers[0].resources.limits.cpu}`,
    );
    expect(settings).toEqual([
      'account-postgres ssd 500m',
      'coordinator-postgres ssd 500m',
      'inventory-postgres ssd 500m',
      'orders-postgres nvme 2000m',
    ]);
  });

  it('gives an added service a cluster, with valid names although they are as long as possible', () => {
    const database = 'loyalty_points_of_all_customers';
    const added = { program: 'examples/loyalty', replicas: 1, database };
    const values = { postgres: { layout: 'separate' }, services: { loyalty: added } };
    const long = objectsOf(templateOf('a'.repeat(53), values).output);
    expect(serversOf(long)).toHaveLength(5);
    expect(variablesOf(long, 'loyalty').TRISTATE_DATABASE_CLUSTER).toBe(database.replaceAll('_', '-'));
    expect(brokenRules(long)).toEqual([]);
  });
});

describe('an upgrade', () => {
  it.each([
    ['to the layout separate', [services], [services, separate], 'set postgres.layout to shared'],
    ['to the layout shared', [services, separate], [services], 'set postgres.layout to separate'],
    ['that lets the layout take effect', [cache, separate], [split, separate], 'would start empty'],
    ['to a stage with one database', [split, separate], [cache, separate], 'at a stage from 8 on'],
    [
      'that removes clusters without volumes',
      [applications, separate, noVolumes],
      [services, separate],
      'kubectl delete statefulset tristate-shop-account-postgres tristate-shop-inventory-postgres',
    ],
    [
      'whose Job would copy to other servers',
      [applications, separate],
      [services, separate],
      'copies only within one PostgreSQL cluster',
    ],
  ])('%s is refused', (_, from, to, advice) => {
    expect(upgrade(from, to).errors).toContain(advice);
  });

  it('keeps the clusters from stage 8 to stage 9', () => {
    const { output, errors } = upgrade([split, separate], [applications, separate]);
    const podsOf = (rendered) => serversOf(objectsOf(rendered)).map(({ pod }) => pod);
    expect(errors).toBe('');
    expect(podsOf(output)).toEqual(podsOf(render(split, separate)));
  });

  it('may remove clusters whose volumes remain', () => {
    expect(upgrade([applications, separate], [services, separate, 'evolve.enabled=false']).errors).toBe('');
  });

  it('without access to the cluster changes a ConfigMap that Kubernetes keeps immutable', () => {
    const guardOf = (...sets) =>
      find(objectsOf(render(undefined, 'secrets.existingKeys="keys"', ...sets)), 'ConfigMap', 'layout');
    expect(guardOf()).toMatchObject({ immutable: true, data: { layout: 'shared' } });
    expect(guardOf(separate).data).toEqual({ layout: 'separate' });
  });
});

describe('a new release beside volumes', () => {
  const claimOf = (release, component = 'postgres') => ({
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: `data-${release}-${component}-1`,
      labels: {
        'app.kubernetes.io/name': 'tristate',
        'app.kubernetes.io/instance': release,
        'app.kubernetes.io/component': component,
      },
    },
  });

  it('is refused only if they are its own, in the other layout', () => {
    const errorsOf = (release, ...sets) => renderOver([claimOf(release)], services, ...sets).errors;
    expect(errorsOf('tristate', separate)).toContain('has left volumes with data in the layout shared');
    expect([errorsOf('tristate'), errorsOf('other', separate)]).toEqual(['', '']);
  });

  it('is refused if they are the clusters of another stage', () => {
    const claims = [claimOf('tristate', 'shop-order-1-postgres')];
    const errorsOf = (file, ...sets) => renderOver(claims, file, separate, ...sets).errors;
    expect(errorsOf(services)).toContain('data of another stage (shop-order-1-postgres)');
    expect([errorsOf(applications), errorsOf(services, 'evolve.enabled=false')]).toEqual(['', '']);
  });
});

describe('an address for each database', () => {
  const file = 'ci/database-for-each-service-values.yaml';
  const objects = objectsOf(render(file));

  it.each([
    ['order', 'orders', 'orders.postgres.example.com:6432', undefined],
    [
      'search',
      'inventory',
      'inventory.postgres.example.com:5432',
      'inventory-read.postgres.example.com:5432',
    ],
    ['coordinator', 'coordinator', 'shop.postgres.example.com:5432', undefined],
  ])('reaches the service %s', (service, database, address, readAddress) => {
    const variables = variablesOf(objects, service);
    expect(variables.TRISTATE_DATABASE_URL).toContain(`@${address}/${database}?sslmode=verify-full`);
    expect(variables.TRISTATE_DATABASE_READ_ADDRESS).toBe(readAddress);
    expect(variables.TRISTATE_DATABASE_CLUSTER).toBe(database);
  });

  it('opens the ports of all servers', () => {
    expect(find(objects, 'NetworkPolicy', 'services').spec.egress).toContainEqual({
      ports: [5432, 6432].map((port) => ({ protocol: 'TCP', port })),
    });
  });

  it.each([
    [file, 'postgres.external.host=""', 'the database coordinator has no address'],
    [file, 'postgres.external.databases.order={"host":"a"}', 'order names no database of this stage'],
    [file, 'postgres.external.databases.orders.hots="a"', 'hots'],
    [file, 'evolve={"enabled":true,"fromStage":8}', 'copies only within one PostgreSQL cluster'],
    [services, 'postgres.external.databases.orders={"host":"a"}', 'set postgres.enabled to false'],
    ['ci/managed-databases-values.yaml', separate, 'all databases are at postgres.external.host'],
  ])('is checked: %s with %s', (values, set, advice) => {
    expect(template(values, set).errors).toContain(advice);
  });
});

describe('the hosts of external servers', () => {
  const file = 'ci/standard-engines-values.yaml';

  it.each([
    ['2001:db8::5', '[2001:db8::5]'],
    ['[::1]', '[::1]'],
    ['db.example.', 'db.example.'],
  ])('may be %s', (host, inUrl) => {
    const sets = ['host', 'readHost'].map((key) => `postgres.external.${key}="${host}"`);
    const variables = variablesOf(objectsOf(render(file, ...sets)), 'account');
    expect(new URL(variables.TRISTATE_DATABASE_URL).host).toBe(`${inUrl}:5000`);
    expect(variables.TRISTATE_DATABASE_READ_ADDRESS).toBe(`${inUrl}:5001`);
  });

  it('open only the port of a Sentinel with an IPv6 address', () => {
    const policies = (sentinel) =>
      objectsOf(render(file, `redis.sentinels=["${sentinel}:26379"]`)).filter(
        ({ kind }) => kind === 'NetworkPolicy',
      );
    expect(JSON.stringify(policies('sentinel'))).toContain('"port":26379');
    expect(policies('[2001:4860::8]')).toEqual(policies('sentinel'));
  });

  it.each([
    ['postgres.external.host', 'db:5432'],
    ['postgres.external.databases.orders.host', 'postgres://db.example'],
  ])('are refused in plain words: %s=%s', (key, host) => {
    expect(() => render(file, `${key}="${host}"`)).toThrow(`${key} is "${host}": it must be a host name`);
  });
});
