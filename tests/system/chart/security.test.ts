import { describe, expect, it } from '@jest/globals';
import { sumManifests } from '#kube/chart-needs.js';
import { chartNeeds } from '#kube/cluster-room.js';
import { containersOf, mebibytes, processors, workloadsOf, type Workload } from './pods.js';
import { objectsOf, render, valueFiles } from './render.js';

/** Volumes that the level `restricted` of Pod Security allows. */
const allowedVolumes = [
  'configMap',
  'secret',
  'emptyDir',
  'projected',
  'persistentVolumeClaim',
  'downwardAPI',
];

const maxStopSeconds = 8;

describe.each(valueFiles)('every pod with %s', (file) => {
  const objects = objectsOf(render(file));
  const workloads = workloadsOf(objects);

  /** One test for each rule: a failure names all pods that break it. */
  const expectOfEach = (check: (workload: Workload) => void): void => {
    const broken = workloads.flatMap((workload) => {
      try {
        check(workload);
        return [];
      } catch (error) {
        return [
          `${workload.object.metadata.name}: ${error instanceof Error ? error.message : String(error)}`,
        ];
      }
    });
    expect(workloads.length).toBeGreaterThan(0);
    expect(broken).toEqual([]);
  };

  it('is restricted', () =>
    expectOfEach((workload) => {
      const { pod } = workload;
      expect(pod.securityContext).toMatchObject({
        runAsNonRoot: true,
        seccompProfile: { type: 'RuntimeDefault' },
      });
      expect(Number(pod.securityContext?.['runAsUser'])).toBeGreaterThan(0);
      expect(pod.automountServiceAccountToken).toBe(false);
      for (const volume of pod.volumes ?? [])
        expect(allowedVolumes).toContain(Object.keys(volume).find((key) => key !== 'name'));
      for (const container of containersOf(workload)) {
        expect(container.securityContext).toEqual({
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          privileged: false,
          capabilities: { drop: ['ALL'] },
        });
        expect(Object.keys(container.resources?.requests ?? {})).toEqual(
          expect.arrayContaining(['cpu', 'memory']),
        );
        expect(container.resources?.limits).toHaveProperty('memory');
        expect(container.image).toMatch(/:[\w.-]+$/);
      }
    }));

  it('has no secret in its environment', () =>
    expectOfEach((workload) => {
      for (const { env = [] } of containersOf(workload))
        for (const { name, value = '' } of env)
          if (/PASSWORD|TOKEN|KEY|SECRET/.test(name)) expect(value).toMatch(/^\/run\//);
    }));

  it('has separate checks for liveness and readiness, which do not depend on the database', () =>
    expectOfEach(({ pod }) => {
      for (const { name, livenessProbe, readinessProbe } of pod.containers) {
        if (livenessProbe?.httpGet !== undefined) expect(livenessProbe.httpGet.path).toBe('/healthz');
        if (readinessProbe?.httpGet !== undefined)
          expect(readinessProbe.httpGet.path).toBe(
            ['nginx', 'console'].includes(name) ? '/healthz' : '/readyz',
          );
      }
    }));

  it('gives a service time to end after it has left the traffic', () => {
    for (const { pod } of workloads)
      expect(pod.terminationGracePeriodSeconds).toBeGreaterThanOrEqual(5 + maxStopSeconds);
  });

  it('allows connections only where a policy denies all others', () => {
    const policies = objects.filter(({ kind }) => kind === 'NetworkPolicy');
    if (policies.length === 0) return expect(file).toBe('ci/minimal-values.yaml');
    const deny = policies.find(({ metadata }) => metadata.name.endsWith('-deny'));
    expect(deny?.spec).toMatchObject({ policyTypes: ['Ingress', 'Egress'] });
    expect(deny?.spec).not.toHaveProperty('ingress');
  });

  it('admits connections only to ports on which a pod listens', () => {
    const listening = workloads
      .flatMap(containersOf)
      .flatMap(({ ports = [] }) => ports.map((port) => port.containerPort));
    const admitted = objects
      .filter(({ kind }) => kind === 'NetworkPolicy')
      .flatMap(({ spec }) => spec.ingress ?? [])
      .flatMap(({ ports = [] }) => ports.map(({ port }) => port));
    expect(admitted.filter((port) => !listening.includes(port))).toEqual([]);
  });

  it('has an address before it is ready, if it belongs to a StatefulSet', () => {
    const names = objects.filter(({ kind }) => kind === 'StatefulSet').map(({ spec }) => spec.serviceName);
    const services = objects.filter(
      ({ kind, metadata }) => kind === 'Service' && names.includes(metadata.name),
    );
    expect(
      services.filter(({ spec }) => !spec.publishNotReadyAddresses).map(({ metadata }) => metadata.name),
    ).toEqual([]);
  });
});

describe('the console', () => {
  const policyOf = (file: string): unknown =>
    objectsOf(render(file)).find(
      ({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name === 'tristate-console',
    )?.spec;

  it.each(valueFiles)('has no address outside the cluster with %s', (file) => {
    const objects = objectsOf(render(file));
    const routes = objects.filter(({ kind }) => ['Ingress', 'HTTPRoute'].includes(kind));
    expect(JSON.stringify(routes)).not.toContain('tristate-console');
    const service = objects.find(
      ({ kind, metadata }) => kind === 'Service' && metadata.name === 'tristate-console',
    );
    expect(service).toBeDefined();
    expect(service?.spec).not.toHaveProperty('type');
  });

  it('admits no pod without a list of peers, and only those of the list otherwise', () => {
    expect(policyOf('ci/default-values.yaml')).toMatchObject({ policyTypes: ['Ingress', 'Egress'] });
    expect(policyOf('ci/default-values.yaml')).not.toHaveProperty('ingress');
    expect(policyOf('ci/high-availability-values.yaml')).toMatchObject({
      ingress: [{ ports: [{ port: 8080 }], from: [{ namespaceSelector: expect.anything() }] }],
    });
  });

  it('knows the admin token, and no other secret', () => {
    const pod = workloadsOf(objectsOf(render(undefined))).find(
      ({ component }) => component === 'console',
    )?.pod;
    const secrets = (pod?.volumes ?? []).filter((volume) => 'secret' in volume);
    expect(secrets).toEqual([
      {
        name: 'secrets',
        secret: expect.objectContaining({ items: [{ key: 'admin-token', path: 'admin-token' }] }),
      },
    ]);
  });
});

describe('the default install', () => {
  // The pods of kind itself request 950m, and a small machine has two CPUs.
  it('requests at most 0.9 CPUs and 1.6 GiB', () => {
    const workloads = workloadsOf(objectsOf(render(undefined))).filter(({ object }) => object.kind !== 'Pod');
    const sum = (read: (requests: Record<string, string>) => number): number =>
      workloads.reduce(
        (total, { pod, replicas }) =>
          total +
          replicas * pod.containers.reduce((own, { resources }) => own + read(resources?.requests ?? {}), 0),
        0,
      );
    expect(sum(({ cpu = '0' }) => processors(cpu))).toBeLessThanOrEqual(0.9);
    expect(sum(({ memory = '0Mi' }) => mebibytes(memory))).toBeLessThanOrEqual(1.6 * 1024);
    // `tristate doctor --kube` asks for this much room.
    expect(chartNeeds).toMatchObject({ milliCpus: 900, memoryBytes: 1.6 * 2 ** 30 });
    expect(workloads.reduce((pods, { replicas }) => pods + replicas, 0)).toBeLessThanOrEqual(chartNeeds.pods);
  });
});

// The high-availability values are skipped, because they are meant for a cluster of several nodes.
it.each(valueFiles.filter((file) => file !== 'ci/high-availability-values.yaml'))(
  'the pods of %s fit on kind with two CPUs and 3 GiB',
  (file) => {
    const { milliCpus, memoryBytes } = sumManifests(render(file));
    expect(milliCpus).toBeGreaterThan(0);
    expect(milliCpus).toBeLessThanOrEqual(chartNeeds.milliCpus);
    expect(memoryBytes).toBeLessThanOrEqual(2.5 * 2 ** 30);
  },
);

it('counts a workload with an autoscaler with its minimum of pods', () => {
  const sum = (isScaled) => sumManifests(render(undefined, `autoscaling.enabled=${isScaled}`));
  expect(sum(true)).toEqual(sum(false));
});

it('gives the Secrets of databases outside of the chart only to the services that use them', () => {
  const readers = (secret: string): string[] =>
    workloadsOf(objectsOf(render('ci/managed-databases-values.yaml')))
      .filter(({ pod }) => JSON.stringify(pod.volumes ?? []).includes(`"secretName":"${secret}"`))
      .map(({ component }) => component);
  expect(readers('shop-redis')).toEqual(['inventory']);
  expect(readers('database-ca').sort()).toEqual(['account', 'coordinator', 'inventory', 'order', 'search']);
});

describe('the bundled Redis', () => {
  const readers = (objects, secret) =>
    workloadsOf(objects)
      .filter(({ pod }) => pod.volumes?.some((volume) => volume.secret?.secretName === secret))
      .map(({ component }) => component)
      .sort();
  const secretsOf = (objects) =>
    objects.filter(({ kind }) => kind === 'Secret').map(({ metadata }) => metadata.name);

  it.each([
    [undefined, ['inventory', 'redis']],
    ['stages/07-cache.yaml', ['monolith', 'redis']],
  ])('demands a generated password under %s, which only its client gets', (file, expected) => {
    const rendered = render(file);
    expect(secretsOf(objectsOf(rendered))).toContain('tristate-redis');
    expect(readers(objectsOf(rendered), 'tristate-redis')).toEqual(expected);
    expect(rendered).toContain('--requirepass');
    expect(rendered).toContain('TRISTATE_REDIS_PASSWORD_FILE');
  });

  it('takes the password of an existing Secret, and generates none for a tool that renders at each sync', () => {
    const own = objectsOf(render(undefined, 'secrets.existingRedis="own"'));
    expect(readers(own, 'own')).toEqual(['inventory', 'redis']);
    expect(secretsOf(own)).not.toContain('tristate-redis');
    const rendered = render(undefined, 'secrets.existingKeys="keys"');
    expect(secretsOf(objectsOf(rendered))).not.toContain('tristate-redis');
    expect(rendered).toContain('--requirepass');
    expect(rendered.match(/key: redis-password/g)).toHaveLength(2);
  });
});
