import { afterAll, describe, expect, it } from '@jest/globals';
import { chooseValues } from '#launcher/plan/topology.js';
import { brokenRules } from './naming-rules.js';
import { containersOf, workloadsOf } from './pods.js';
import { ChartCopy, normalize, objectsOf, render, templateOf, templateOfParent } from './render.js';
import { chartFolder } from './tools.js';
import { defaults } from './values-table.js';

/** Renders values that the launcher has to accept too. */
function accepted(values, ...options) {
  chooseValues(chartFolder, { own: { values, sources: [], notices: [] } });
  const { output, errors } = templateOf('tristate', values, '--namespace', 'shop', ...options);
  expect(errors).toBe('');
  return normalize(output);
}

/** With the pod that `tristate load --in-cluster` creates. */
function podsOf(rendered) {
  const objects = objectsOf(rendered);
  const load = objects.find(({ metadata }) => metadata.name.endsWith('-load'));
  return workloadsOf([...objects, { ...load, spec: { template: JSON.parse(load.data['pod.json']) } }]);
}

const openShift = ['--api-versions', 'security.openshift.io/v1'];

describe('global values', () => {
  const values = {
    global: {
      imageRegistry: 'mirror.example:5000/hub/',
      imagePullSecrets: ['mirror', { name: 'own' }],
      storageClass: 'fast',
      ofAnotherChart: 1,
    },
    imagePullSecrets: [{ name: 'own' }],
    images: { redis: 'docker.io/library/redis:8', nginx: 'mirror.example:5000/hub/nginx:1' },
    services: { gifts: { program: 'gifts.js', replicas: 1, image: 'team/gifts:1' } },
    image: { tag: '1' },
    persistence: { enabled: true },
  };

  it('reach every image, pod and volume', () => {
    const rendered = accepted(values);
    const pods = podsOf(rendered);
    expect(new Set(pods.flatMap(containersOf).map(({ image }) => image))).toEqual(
      new Set(
        ['library/redis:8', 'nginx:1', 'postgres:18', 'team/gifts:1', 'tristate:1'].map(
          (image) => `mirror.example:5000/hub/${image}`,
        ),
      ),
    );
    for (const { pod } of pods) expect(pod.imagePullSecrets).toEqual([{ name: 'mirror' }, { name: 'own' }]);
    expect(rendered.match(/storageClassName: "fast"/g)).toHaveLength(3);
  });
});

describe('as a dependency, the chart', () => {
  it('follows its condition, and has valid and distinct names under each alias', () => {
    const { output, errors } = templateOfParent(
      'shop',
      ['demoShop', '_Second_', 'unused'].map((alias) => ({ alias, condition: `${alias}.enabled` })),
      { demoShop: { enabled: true }, _Second_: { pods: null }, unused: { enabled: false } },
    );
    expect(errors).toBe('');
    const objects = objectsOf(output);
    expect(brokenRules(objects)).toEqual([]);
    const accounts = objects.filter(({ kind }) => kind === 'ServiceAccount');
    expect(accounts.map(({ metadata }) => metadata.name).sort()).toEqual(['shop--second', 'shop-demo-shop']);
  });

  it('refuses two copies with the same names', () => {
    const { errors } = templateOfParent('blue-green', [{ alias: 'blue' }, { alias: 'green' }], {});
    expect(errors).toContain('both get the name blue-green: set a different fullnameOverride');
  });
});

describe('a key left blank', () => {
  const blanks = (values, depth) =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => {
        const isMapping = typeof value === 'object' && !Array.isArray(value);
        if (['services', 'probes', 'overrides', 'resources', 'frontDoor', 'dashboards'].includes(key))
          return [key, null];
        return [key, isMapping && depth > 1 ? blanks(value, depth - 1) : null];
      }),
    );

  it.each([1, 2, 4])('keeps its default at depth %i', (depth) => {
    expect(accepted({ ...blanks(defaults, depth), global: null, enabled: null })).toBe(render(undefined));
  });

  it('is ignored where there is no default', () => {
    const values = {
      global: { imageRegistry: null, imagePullSecrets: null },
      services: { order: { resources: null }, gifts: null },
      resources: { service: { limits: { cpu: null } } },
      pods: { annotations: { team: null }, overrides: { redis: { tolerations: null }, order: null } },
    };
    expect(accepted(values)).toBe(render(undefined));
  });

  it('removes a probe or a limit', () => {
    const pods = podsOf(
      accepted({
        pods: {
          probes: { liveness: null },
          overrides: { redis: { probes: { readiness: { enabled: false } } } },
        },
        resources: { redis: { limits: null } },
      }),
    );
    expect(pods.flatMap(containersOf).filter(({ livenessProbe }) => livenessProbe)).toEqual([]);
    const [redis, postgres] = ['redis', 'postgres'].map((name) =>
      pods.flatMap(containersOf).find((one) => one.name === name),
    );
    expect([redis.readinessProbe, redis.resources.limits]).toEqual([undefined, undefined]);
    expect(postgres.readinessProbe).toMatchObject({ timeoutSeconds: 5, periodSeconds: 10 });
  });
});

it('numbers stay quantities, and become texts where Kubernetes wants texts', () => {
  const annotations = { 'sidecar.istio.io/inject': false, limit: 10_000_000 };
  const values = {
    resources: { service: { requests: { cpu: 0.5, memory: '1.5Gi' }, limits: { cpu: 1, memory: 2 ** 31 } } },
    pods: { annotations },
    extraEnv: [{ name: 'RETRIES', value: 3 }],
    image: { tag: 20260101 },
  };
  const rendered = accepted(values, '--set', 'postgres.patience=1.5,pods.patience=1');
  const pods = podsOf(rendered);
  const order = pods.flatMap(containersOf).find(({ name }) => name === 'order');
  expect(order).toMatchObject({ image: 'tristate:20260101', resources: values.resources.service });
  expect(order.env).toContainEqual({ name: 'RETRIES', value: '3' });
  expect(rendered).toContain('--election-ms=450');
  // Also on the pod of `helm test`.
  for (const { object } of pods)
    expect((object.spec.template ?? object).metadata.annotations).toMatchObject({
      'sidecar.istio.io/inject': 'false',
      limit: '10000000',
    });
});

it.each([
  ['pods.labels has the key app.kubernetes.io/name', { pods: { labels: { 'app.kubernetes.io/name': 'x' } } }],
  [
    'pods.overrides.test.annotations has the key helm.sh/hook',
    { pods: { overrides: { test: { annotations: { 'helm.sh/hook': 'x' } } } } },
  ],
  ['pods.labels gives team the value "a b"', { pods: { labels: { team: 'a b' } } }],
  ['image.tag was read as the number 1.1', { image: { tag: 1.1 } }],
  ['only a parent chart', { enabled: false }],
])('is refused: %s', (message, values) => {
  expect(templateOf('shop', values).errors).toContain(message);
});

describe('user and group ids', () => {
  it.each([
    ['on OpenShift', {}, openShift],
    ['with pods.userIds=platform', { pods: { userIds: 'platform' } }, []],
  ])('are left to the platform %s', (_, values, options) => {
    for (const { pod } of podsOf(accepted(values, ...options)))
      expect(pod.securityContext).toEqual({
        runAsNonRoot: true,
        fsGroupChangePolicy: 'OnRootMismatch',
        seccompProfile: { type: 'RuntimeDefault' },
      });
  });
});

describe('an installed release', () => {
  const copy = new ChartCopy();
  afterAll(() => copy.remove());
  const service = (name, release) => ({
    kind: 'Service',
    metadata: { name, annotations: { 'meta.helm.sh/release-name': release } },
  });
  const postgres = objectsOf(render(undefined)).find(
    ({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'tristate-postgres',
  );
  copy.install(
    { ...postgres, status: { readyReplicas: 3 } },
    service('1st-tristate', '1st'),
    service('x'.repeat(40), `${'x'.repeat(40)}-blue`),
  );

  it('keeps its user ids and the class of its volumes', () => {
    const sets = ['--set', 'global.storageClass=fast'];
    const { output } = copy.templateOf('tristate', ...openShift, ...sets);
    expect(output).toContain('runAsUser: 999');
    expect(output).not.toContain('storageClassName');
  });

  it('keeps a name with a leading digit that its cluster has accepted', () => {
    expect(copy.templateOf('1st').output).toContain('name: 1st-tristate-postgres\n');
  });

  it('keeps its objects from a release whose name begins alike', () => {
    expect(copy.templateOf(`${'x'.repeat(40)}-green`).errors).toContain(
      '-blue does, since only the first 40',
    );
  });
});
