import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, render } from './render.js';
import { chartFolder } from './tools.js';

const noVolumes = 'persistence.enabled=false';
const withVolumes = (objects) =>
  objects.filter(({ spec }) => spec?.volumeClaimTemplates).map(({ metadata }) => metadata.name);
const named = (objects, kind) => objects.filter((object) => object.kind === kind);

/** Renders a file of values, and nothing else, while the cluster has these objects. */
function renderOver(installed, file = 'ci/default-values.yaml') {
  const copy = new ChartCopy();
  copy.install(...installed);
  const { output, errors } = copy.templateOf('tristate', '--values', path.join(chartFolder, file));
  copy.remove();
  expect(errors).toBe('');
  return objectsOf(output);
}

it('a new release has volumes for PostgreSQL, the store and the record of the failover', () => {
  expect(withVolumes(objectsOf(render(undefined))).sort()).toEqual([
    'tristate-database-failover',
    'tristate-postgres',
    'tristate-store',
  ]);
});

it.each([
  [true, 'Retain'],
  [false, 'Delete'],
])('with retainOnUninstall=%s, all volumes have the policy %s', (retains, whenDeleted) => {
  const sets = objectsOf(render(undefined, `persistence.retainOnUninstall=${retains}`)).filter(
    ({ spec }) => spec?.volumeClaimTemplates,
  );
  expect(sets.map(({ spec }) => spec.persistentVolumeClaimRetentionPolicy)).toEqual(
    Array(3).fill({ whenDeleted, whenScaled: 'Retain' }),
  );
});

it.each(['ci/default-values.yaml', 'stages/01-single.yaml', 'ci/managed-databases-values.yaml'])(
  'a plain upgrade leaves a release of %s without volumes as it is',
  (file) => {
    const installed = objectsOf(render(file, noVolumes));
    const specs = (objects) => named(objects, 'StatefulSet').map(({ spec }) => spec);
    expect(specs(renderOver(installed, file))).toEqual(specs(installed));
  },
);

describe('the Job that remembers the data', () => {
  const file = 'ci/separate-clusters-values.yaml';
  const installedWith = (hasMark) =>
    objectsOf(render(file)).map((object) =>
      object.kind === 'ConfigMap' && hasMark(object.metadata.name)
        ? { ...object, data: { 'had-data': 'yes' } }
        : object,
    );

  it('has rights only for the clusters that lack the key', () => {
    const installed = installedWith((name) => name !== 'tristate-orders-postgres');
    const [{ rules }] = named(renderOver(installed, file), 'Role');
    const resourceNames = ['tristate-orders-postgres'];
    expect(rules).toMatchObject([
      { resources: ['statefulsets'], resourceNames, verbs: ['get'] },
      { resources: ['configmaps'], resourceNames, verbs: ['patch'] },
    ]);
  });

  it('is removed with its rights once all clusters have the key', () => {
    const objects = renderOver(
      installedWith(() => true),
      file,
    );
    expect(objects.filter(({ metadata }) => metadata.name.includes('remember-data'))).toEqual([]);
  });

  it('has its key repeated by each upgrade, so that `helm upgrade --force` keeps it', () => {
    const objects = renderOver(
      installedWith((name) => name === 'tristate-orders-postgres'),
      file,
    );
    const marked = named(objects, 'ConfigMap').filter(({ data }) => 'had-data' in data);
    expect(marked.map(({ metadata }) => metadata.name)).toEqual(['tristate-orders-postgres']);
  });

  it('is the only pod with a token, and gives the account `default` no rights', () => {
    const objects = objectsOf(render(undefined, 'serviceAccount.create=false'));
    const holders = workloadsOf(objects).filter(({ pod }) =>
      JSON.stringify(pod).includes('serviceAccountToken'),
    );
    expect(holders.map(({ pod }) => pod.serviceAccountName)).toEqual(['tristate-remember-data']);
    expect(named(objects, 'RoleBinding')[0].subjects).toMatchObject([{ name: 'tristate-remember-data' }]);
  });
});
