import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { expectGenerated } from '../../support/run/expect-generated.js';
import { describeDifferences } from './differences.js';
import { containersOf, workloadsOf } from './pods.js';
import { schemaFindings, unknownFields } from './kubernetes-schemas.js';
import { type KubernetesObject, helm, objectsOf, render, template, valueFiles } from './render.js';
import { chartFolder, root } from './tools.js';

/**
 * Only stage 10 has a golden file with the complete output of Helm. For each values file listed here, the golden file
 * holds only the differences between the outputs for `file` and for `base`. The stages that are not listed differ from
 * the listed stages only in numbers.
 */
const goldenDifferences = [
  { file: 'stages/08-database-split.yaml', base: 'stages/10-services.yaml' },
  { file: 'stages/03-cluster.yaml', base: 'stages/08-database-split.yaml' },
  { file: 'stages/01-single.yaml', base: 'stages/03-cluster.yaml' },
  { file: 'ci/managed-databases-values.yaml', base: 'stages/10-services.yaml' },
  { file: 'ci/high-availability-values.yaml', base: 'stages/10-services.yaml' },
];

const goldenOf = (file: string): string =>
  path.join(root, 'tests/system/chart/golden', file.replace('/', '-').replace(/\.yaml$/, '.golden'));

/** Tests the chart with the lint of Helm, the schemas of Kubernetes, and golden files. */
describe('the chart', () => {
  it.each(valueFiles)('passes the lint with %s', (file) => {
    const { status, output, errors } = helm(
      'lint',
      '--strict',
      chartFolder,
      '--values',
      path.join(chartFolder, file),
    );
    expect(`${output}${errors}`).not.toMatch(/\[(ERROR|WARNING)\]/);
    expect(status).toBe(0);
  });

  const all = new Map(valueFiles.map((file) => [file, objectsOf(render(file))]));

  const [aService] = all.get('ci/default-values.yaml')?.filter(({ kind }) => kind === 'Service') ?? [];
  // Stages share most of their objects.
  const different = [
    ...new Map([...all.values()].flat().map((object) => [JSON.stringify(object), object])).values(),
  ];

  it('renders objects that match the types of their schemas, and detects a wrong type', () => {
    const wrong = { ...aService, spec: { ports: 'http' } } as unknown as KubernetesObject;
    expect(schemaFindings([...different, wrong])).toEqual([expect.stringContaining('ports')]);
  });

  it('renders only fields that Kubernetes knows, and detects an unknown one', () => {
    const misspelt = {
      ...aService,
      spec: { ...aService?.spec, clusterIp: 'None' },
    } as unknown as KubernetesObject;
    const findings = unknownFields([...different, misspelt]);
    expect(findings).toEqual([expect.stringMatching(/clusterIp.* does not exist/)]);
  });

  it.each(valueFiles)('gives every object a unique name with %s', (file) => {
    const names = (all.get(file) ?? []).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it('renders stage 10 by default', () => {
    expect(render('ci/default-values.yaml')).toBe(render('stages/10-services.yaml'));
  });

  // UPDATE=1 rewrites the golden files; review the difference.
  it('renders the golden file of stage 10', () => {
    expectGenerated(goldenOf('stages/10-services.yaml'), render('stages/10-services.yaml'));
  });

  it.each(goldenDifferences)('renders the golden differences of $file from $base', ({ file, base }) => {
    expectGenerated(goldenOf(file), describeDifferences(render(base), render(file)));
  });

  it('uses different names for the objects of another release', () => {
    const { output } = helm('template', 'other', chartFolder);
    const names = objectsOf(output).map(({ metadata }) => metadata.name);
    expect(names.filter((name) => !name.startsWith('other-tristate'))).toEqual([]);
  });

  it('leaves only the pod of a failed test outside the release', () => {
    const hooks = (all.get('ci/default-values.yaml') ?? []).filter(
      ({ metadata }) => metadata.annotations?.['helm.sh/hook'] !== undefined,
    );
    expect(hooks.map(({ kind, metadata }) => [kind, metadata.annotations])).toEqual([
      [
        'Pod',
        { 'helm.sh/hook': 'test', 'helm.sh/hook-delete-policy': 'before-hook-creation,hook-succeeded' },
      ],
    ]);
  });

  it('places the database on the node of the monolith at stage 1, and on another node from stage 2 on', () => {
    const affinityOf = (name: string, file: string, ...sets: string[]): unknown =>
      workloadsOf(objectsOf(render(file, ...sets))).find(({ component }) => component === name)?.pod.affinity;
    const beside = (component: string): Record<string, unknown> => ({
      podAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          {
            topologyKey: 'kubernetes.io/hostname',
            labelSelector: { matchLabels: { 'app.kubernetes.io/component': component } },
          },
        ],
      },
    });
    // A server with a volume cannot follow the monolith to another node.
    expect(affinityOf('monolith', 'stages/01-single.yaml')).toMatchObject(beside('postgres'));
    expect(affinityOf('postgres', 'stages/01-single.yaml')).toBeUndefined();
    expect(affinityOf('postgres', 'stages/01-single.yaml', 'persistence.enabled=false')).toMatchObject(
      beside('monolith'),
    );
    expect(affinityOf('postgres', 'stages/02-database-apart.yaml')).toMatchObject({
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100 }, { weight: 50 }],
      },
    });
  });

  it('lists the addresses of all instances if there is no front door', () => {
    const file = path.join(chartFolder, 'stages/03-cluster.yaml');
    const { output } = helm(
      'install',
      'tristate',
      chartFolder,
      '--values',
      file,
      '--dry-run=client',
      '--namespace',
      'shop',
    );
    expect(output).toContain('http://tristate-monolith-3.tristate-monolith.shop:8080');
  });

  it('rejects an old version of Kubernetes', () => {
    const { status, errors } = helm('template', 'tristate', chartFolder, '--kube-version', '1.28.0');
    expect(status).not.toBe(0);
    expect(errors).toContain('kubeVersion');
  });

  it.each([
    [
      'stages/10-services.yaml',
      'order --explain --protocol 2pc --fault coordinator.decision.after-log=crash',
    ],
    ['stages/09-application-split.yaml', 'process kill order-1'],
    ['stages/03-cluster.yaml', 'process kill monolith-1'],
    ['stages/01-single.yaml', 'process kill monolith\n'],
  ])('prints the commands for a first order and a first crash with %s', (file, crash) => {
    const values = path.join(chartFolder, file);
    const { output } = helm(
      'install',
      'tristate',
      chartFolder,
      '--values',
      values,
      '--dry-run=client',
      '--namespace',
      'shop',
    );
    expect(output).toContain('npx tristate --kube shop/tristate order');
    expect(output).toContain(`npx tristate --kube shop/tristate ${crash}`);
    expect(output).toContain('npx tristate --kube shop/tristate forward');
    expect(output).toContain('kubectl port-forward service/tristate 8080:8080 --namespace shop');
    expect(output).toContain('helm test tristate --namespace shop');
  });

  const external = [
    'postgres={"enabled":false,"replicas":0,"external":{"host":"db"}}',
    'services.database-failover.replicas=0',
  ];
  it.each<[string, string[]]>([
    ['ordres', ['ordres.protocol="saga"']],
    ['orders.deadlineMs', ['orders.deadlineMs="soon"']],
    ['services.order.replicas', ['services.order.replicas=-1']],
    ['orders.protocol', ['orders.protocol="4pc"']],
    ['services.database-failover.replicas to 1 or 2', ['services.database-failover.replicas=0']],
    ['without a store both instances would be active', ['store.replicas=0']],
    ['postgres.external.host', ['postgres.enabled=false']],
    ['only the monolith can serve', ['frontDoor.enabled=false']],
    ['postgres.placement', ['postgres.placement="beside"']],
    ['placement', ['postgres.placement="near"']],
    ['maxPreparedTransactions', ['orders.protocol="2pc"', 'postgres.maxPreparedTransactions=0']],
    ['exposure.httpRoute.gateway', ['exposure.httpRoute.enabled=true']],
    ['role account is unknown', [...external]],
    [
      'does not check the server',
      [
        ...external,
        'secrets.existingDatabase="db"',
        'postgres.external.tls={"mode":"require","caSecret":"ca"}',
      ],
    ],
    ['begin with rediss://', ['redis.externalUrl="redis://redis"', 'redis.caSecret="ca"']],
    ['such as redis://mymaster', ['redis.sentinels=["sentinel:26379"]']],
    ['networkPolicy.metricsFrom', ['monitoring.serviceMonitor.enabled=true']],
    ['podSelektor', ['networkPolicy.metricsFrom=[{"podSelektor":{}}]']],
    ['postgrse', ['pods.overrides={"postgrse":{}}']],
    ['services.control-plane', ['services.control-plane.replicas=0']],
    ['transport is rest', ['transport="rest"']],
    ['transport', ['transport="soap"']],
    ['services.coordinator.replicas to 0', ['postgres.orderShards=2']],
    ['orderShards', ['postgres.orderShards=9']],
    ['program', ['services.registry={"replicas":0}']],
  ])('rejects invalid values, and names %s', (named, sets) => {
    const { status, errors } = template(undefined, ...sets);
    expect(status).not.toBe(0);
    const words = named.split('.').at(-1) ?? named;
    expect(errors).toContain(words);
  });

  it('gives a workload its own settings, and each service additional variables', () => {
    const rendered = render(
      undefined,
      'pods.overrides={"postgres":{"nodeSelector":{"disk":"ssd"},"annotations":{"team":"data"}}}',
      'extraEnv=[{"name":"HTTPS_PROXY","value":"http://proxy"}]',
    );
    const placed = workloadsOf(objectsOf(rendered)).map(({ component, pod }) => [
      component,
      pod.nodeSelector,
    ]);
    expect(Object.fromEntries(placed)).toMatchObject({ postgres: { disk: 'ssd' }, order: undefined });
    expect(rendered.match(/name: HTTPS_PROXY/g)).toHaveLength(7);
  });

  it('tells the services the Sentinels of Redis, and lets them reach their ports', () => {
    const rendered = render(
      undefined,
      'redis={"externalUrl":"redis://mymaster","sentinels":["a:26379","b:26379"]}',
    );
    expect(rendered).toMatch(/TRISTATE_REDIS_SENTINELS\s+value: "a:26379,b:26379"/);
    expect(rendered).toMatch(/port: 6379 }\s+- { protocol: TCP, port: 26379 }\n---/);
  });

  it('names all its images for registries', () => {
    const { annotations } = parse(readFileSync(path.join(chartFolder, 'Chart.yaml'), 'utf8')) as {
      annotations: Record<string, string>;
    };
    const named = parse(annotations['artifacthub.io/images'] ?? '') as { image: string }[];
    const used = workloadsOf(objectsOf(render(undefined))).flatMap((workload) =>
      containersOf(workload).map(({ image }) => image),
    );
    expect(named.map(({ image }) => image).sort()).toEqual([...new Set(used)].sort());
  });

  it('accepts an image with a digest', () => {
    const digest = `sha256:${'0'.repeat(64)}`;
    expect(render(undefined, `image.tag="0.11.0@${digest}"`)).toContain(`image: tristate:0.11.0@${digest}`);
  });

  it('rejects shards of orders in a shared database', () => {
    const { status, errors } = template('stages/07-cache.yaml', 'postgres.orderShards=2');
    expect(status).not.toBe(0);
    expect(errors).toContain('set postgres.split to true');
  });
});
