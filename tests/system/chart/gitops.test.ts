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
