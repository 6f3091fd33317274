import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { newSecrets } from '#cli/commands/secrets.js';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, render, template } from './render.js';

const names = ['secrets.existingKeys="shop-keys"', 'secrets.existingDatabase="shop-database"'];

interface SecretVolume {
  readonly secret?: {
    readonly secretName: string;
    readonly optional?: boolean;
    readonly items?: readonly { readonly key: string }[];
  };
}

/** Argo CD and Flux render the chart at each sync, without access to the Secrets in the cluster. */
describe('a release with existing Secrets', () => {
  it('is rendered identically each time', () => {
    const copy = new ChartCopy();
    const [first, second] = [copy.template(...names), copy.template(...names)];
    copy.remove();
    expect(first.output).toContain('shop-keys');
    expect(second.output).toBe(first.output);
  });

  const secrets = new Map(
    newSecrets({ release: 'shop' }).map(({ metadata, stringData }) => [metadata.name, stringData]),
  );

  it.each(['stages/01-single.yaml', 'stages/08-database-split.yaml', 'stages/10-services.yaml'])(
    'finds every key that its pods mount in the output of `tristate secrets` with %s',
    (file) => {
      const { status, output } = template(file, ...names);
      expect(status).toBe(0);
      const mounted = workloadsOf(objectsOf(output)).flatMap(({ pod }) =>
        ((pod.volumes ?? []) as readonly SecretVolume[]).flatMap(({ secret }) =>
          (secret?.items ?? []).map(({ key }) => `${secret?.secretName}: ${key}`),
        ),
      );
      const printed = [...secrets].flatMap(([name, data]) =>
        Object.keys(data).map((key) => `${name}: ${key}`),
      );
      expect(mounted.length).toBeGreaterThan(0);
      expect(mounted.filter((key) => !printed.includes(key))).toEqual([]);
    },
  );

  it('gives each pod the same keys as a release with generated Secrets', () => {
    const filesOf = (...sets) =>
      workloadsOf(objectsOf(render(undefined, ...sets))).map(({ component, pod }) => [
        component,
        (pod.volumes ?? []).flatMap(
          ({ name, secret }) => secret?.items?.map((item) => [name, item.path]) ?? [],
        ),
      ]);
    expect(filesOf(...names)).toEqual(filesOf());
  });

  it('has the Role of remember-data only while Argo CD syncs', () => {
    const objects = objectsOf(render(undefined, ...names)).filter(({ metadata }) =>
      metadata.name.includes('remember-data'),
    );
    expect(objects.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['Role', 'RoleBinding', 'Job']));
    for (const { metadata } of objects)
      expect(metadata.annotations).toEqual({
        'argocd.argoproj.io/hook': 'Sync',
        'argocd.argoproj.io/hook-delete-policy': expect.stringContaining('HookSucceeded'),
      });
  });

  it('has the generated keys, if the chart creates the Secrets itself', () => {
    const keysOf = (name: string): string[] =>
      Object.keys(objectsOf(render(undefined)).find(({ metadata }) => metadata.name === name)?.data ?? {});
    expect(Object.keys(secrets.get('shop-keys') ?? {}).sort()).toEqual(
      [...keysOf('tristate-keys'), 'redis-password'].sort(),
    );
    expect(Object.keys(secrets.get('shop-database') ?? {})).toEqual(
      expect.arrayContaining(keysOf('tristate-database')),
    );
  });
});

describe('a sync that cannot see the installed release', () => {
  const [apart, replicated, cache, split, applications, services] = [
    '02-database-apart',
    '05-read-write-split',
    '07-cache',
    '08-database-split',
    '09-application-split',
    '10-services',
  ].map((name) => `stages/${name}.yaml`);
  const separate = 'postgres.layout="separate"';
  const noVolumes = 'persistence.enabled=false';
  const external = 'ci/managed-databases-values.yaml';
  const objectsFor = ([file, ...sets]) => objectsOf(render(file, ...names, ...sets));
  const optionsOf = ({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options'];

  /** The immutable objects that Argo CD would patch, which Kubernetes refuses. */
  function refusals(from, to) {
    const installed = new Map(
      objectsFor(from).flatMap((one) => (one.immutable ? [[one.metadata.name, one.data]] : [])),
    );
    return objectsFor(to)
      .filter((one) => installed.has(one.metadata.name) && optionsOf(one) !== 'Force=true,Replace=true')
      .filter(({ metadata, data }) => !isDeepStrictEqual(installed.get(metadata.name), data))
      .map(({ metadata }) => metadata.name);
  }

  it.each([
    [[cache], [split], ['tristate-databases']],
    [[services], [cache], ['tristate-databases']],
    [[applications, separate], [services, separate], ['tristate-databases']],
    [[external, 'services.order.database="former"'], [external], ['tristate-databases']],
    [[apart, noVolumes], [replicated, noVolumes], ['tristate-servers-without-volumes']],
    [[apart], [cache], []],
    [[split], [applications], []],
    [[cache], [services, 'evolve.fromStage=7'], []],
    [[cache], [services, 'evolve.enabled=false'], []],
  ])('from %j to %j is refused by %j', (from, to, expected) => {
    expect(refusals(from, to)).toEqual(expected);
  });

  it('prunes no cluster whose data would end with it', () => {
    const ofServers = (...sets) =>
      objectsFor([services, separate, ...sets])
        .filter(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name.endsWith('-postgres'))
        .map(optionsOf);
    expect(new Set(ofServers(noVolumes))).toEqual(new Set(['Prune=false']));
    expect(new Set(ofServers('persistence.retainOnUninstall=false'))).toEqual(new Set(['Prune=false']));
    expect(new Set(ofServers())).toEqual(new Set([undefined]));
  });

  it('leaves Helm, which sees the release, no object that it could not change', () => {
    const copy = new ChartCopy();
    copy.install(...objectsFor([cache]));
    const immutable = objectsOf(copy.template(...names).output).filter((one) => one.immutable);
    copy.remove();
    expect(immutable.map(({ metadata }) => metadata.name)).toEqual(['tristate-layout']);
  });
});
