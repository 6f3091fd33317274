import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { ChartCopy, objectsOf, render, template, valueFiles } from './render.js';
import { chartFolder } from './tools.js';

/** Template of each workload's pods. Kubernetes replaces the pods if it changes. */
function podsOf(rendered: string): Map<string, string> {
  return new Map(
    objectsOf(rendered)
      .filter(({ spec }) => spec?.['template'] !== undefined)
      .map(({ metadata, spec }) => [
        metadata.name.replace(/^tristate-/, ''),
        JSON.stringify(spec?.['template']),
      ]),
  );
}

/** Components whose pods Kubernetes replaces in an upgrade. */
function replaced(before: string, after: string): string[] {
  const pods = podsOf(after);
  return [...podsOf(before)].filter(([name, pod]) => pods.get(name) !== pod).map(([name]) => name);
}

describe('an upgrade', () => {
  const orderTakers = ['account', 'coordinator', 'inventory', 'order', 'search'];
  it.each<[string, string[]]>([
    ['redis.maxMemoryMb=65', ['redis']],
    // The primary's lease expires without the database failover: only its own settings may restart it.
    ['orders.protocol="tcc"', orderTakers],
    ['orders.batching=false', orderTakers],
    ['orders.allowUnsafeProtocols=true', orderTakers],
    ['orders.deadlineMs=2500', [...orderTakers, 'front-door']],
    ['orders.retention="36h"', ['control-plane']],
    ['monitoring.invariants.intervalSeconds=0', ['control-plane']],
    ['consistency.waitMs=50', orderTakers],
    ['overload.enabled=false', [...orderTakers, 'front-door']],
    ['balancing.grpc="ewma"', [...orderTakers, 'control-plane']],
    ['postgres.failover="cold"', ['database-failover']],
    ['log.level="debug"', [...orderTakers, 'console', 'control-plane', 'database-failover', 'store']],
    // The control plane reports an additional instance to all others.
    ['services.order.replicas=3', ['control-plane']],
    ['services.inventory.replicas=4', ['control-plane']],
    ['frontDoor.replicas=2', []],
  ])('replaces only the affected pods after a change of %s', (change, components) => {
    expect(replaced(render(undefined), render(undefined, change)).sort()).toEqual([...components].sort());
  });

  it('names every instance at stage 9, where no control plane reports them', () => {
    const rendered = render('stages/09-application-split.yaml', 'services.order.replicas=3');
    for (const index of [1, 2, 3]) expect(rendered).toContain(`tristate-order-${index}.tristate-order:8080`);
  });

  it.each([
    ['stages/05-read-write-split.yaml', 'stages/06-search.yaml'],
    ['stages/06-search.yaml', 'stages/07-cache.yaml'],
    ['stages/07-cache.yaml', 'stages/08-database-split.yaml'],
    ['stages/08-database-split.yaml', 'stages/09-application-split.yaml'],
    ['stages/09-application-split.yaml', 'stages/10-services.yaml'],
  ])('replaces no database server between %s and %s', (before, after) => {
    expect(podsOf(render(before)).get('postgres')).toBeDefined();
    expect(replaced(render(before), render(after))).not.toContain('postgres');
  });
});

describe('a new version', () => {
  const copy = new ChartCopy();
  afterAll(() => copy.remove());
  const current = render(undefined);

  it('of the chart replaces no pod', () => {
    copy.write('Chart.yaml', (text) => text.replace(/^version: .*$/m, 'version: 9.9.9'));
    const { output } = copy.template();
    expect(output).toContain('helm.sh/chart: tristate-9.9.9');
    expect(replaced(current, output)).toEqual([]);
  });

  it('of the shop replaces neither PostgreSQL nor Redis', () => {
    copy.write('Chart.yaml', (text) => text.replace(/^appVersion: .*$/m, 'appVersion: 9.9.9'));
    const changed = replaced(current, copy.template().output);
    expect(changed).toEqual(expect.arrayContaining(['order', 'front-door', 'console']));
    expect(changed).not.toEqual(expect.arrayContaining(['postgres']));
    expect(changed).not.toEqual(expect.arrayContaining(['redis']));
  });
});

describe('the overlays of the stages', () => {
  const leavesOf = (node: unknown, at: string): string[] =>
    typeof node === 'object' && node !== null && !Array.isArray(node)
      ? Object.entries(node).flatMap(([key, child]) => leavesOf(child, `${at}.${key}`))
      : [at];

  it('all state the same keys, so that each one replaces any other completely', () => {
    const stages = valueFiles.filter((file) => file.startsWith('stages/'));
    const keys = new Map(
      stages.map((file) => [file, leavesOf(parse(readFileSync(path.join(chartFolder, file), 'utf8')), '')]),
    );
    const all = [...new Set([...keys.values()].flat())];
    const missing = stages.flatMap((file) =>
      all
        .filter((key) => keys.get(file)?.includes(key) !== true)
        .map((key) => `${file} lacks ${key.slice(1)}`),
    );
    expect(stages).toHaveLength(10);
    expect(missing).toEqual([]);
  });
});

interface Question {
  readonly template: string;
  readonly parameters: object;
}

const claim = (size: string, storageClassName?: string): object => ({
  spec: {
    volumeClaimTemplates: [
      { metadata: { name: 'data' }, spec: { storageClassName, resources: { requests: { storage: size } } } },
    ],
  },
});
const rootWith = (persistence: object): object => ({
  Release: { Name: 'shop' },
  Values: { persistence: { enabled: true, size: '2Gi', storageClass: '', ...persistence } },
});
const volumes = (installed: object, persistence: object): Question => ({
  template: 'tristate.volumeRefusal',
  parameters: { root: rootWith(persistence), installed },
});
const storage = (classes: object, storageClass: string): Question => ({
  template: 'tristate.storageRefusal',
  parameters: { root: rootWith({ storageClass }), classes },
});
const replicas = (installed: object): Question => ({
  template: 'tristate.scaledReplicas',
  parameters: { minimum: 2, installed },
});
const storeSize = (installed: object, size: string): Question => ({
  template: 'tristate.sizeRefusal',
  parameters: { root: rootWith({ storeSize: size }), installed, key: 'storeSize' },
});
const withoutVolumes = { spec: { replicas: 3 } };
const twoClasses = {
  items: [
    { metadata: { name: 'slow' } },
    { metadata: { name: 'fast', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } } },
  ],
};

/** The message names the value to set. Without a message, the upgrade is accepted. */
const decisions: readonly (readonly [string, Question, string])[] = [
  ['volumes for a release without', volumes(withoutVolumes, {}), 'set persistence.enabled to false'],
  [
    'no volumes for a release with',
    volumes(claim('2Gi'), { enabled: false }),
    'set persistence.enabled to true',
  ],
  ['larger volumes', volumes(claim('2Gi'), { size: '8Gi' }), 'set persistence.size to 2Gi'],
  ['another class', volumes(claim('2Gi', 'fast'), {}), 'set persistence.storageClass to "fast"'],
  ['larger volumes of the store', storeSize(claim('512Mi'), '1Gi'), 'set persistence.storeSize to 512Mi'],
  ['the same volumes of the store', storeSize(claim('1Gi'), '1024Mi'), ''],
  ['volumes for a new release', volumes({}, {}), ''],
  ['no volumes as before', volumes(withoutVolumes, { enabled: false }), ''],
  ['the same size in another unit', volumes(claim('2Gi'), { size: '2048Mi' }), ''],
  ['volumes in a cluster without classes', storage({ items: [] }, ''), 'no default storage class'],
  ['a class that does not exist', storage(twoClasses, 'quick'), 'no storage class quick'],
  ['the default class', storage(twoClasses, ''), ''],
  ['volumes without access to a cluster', storage({}, ''), ''],
  ['an autoscaler for five instances', replicas({ spec: { replicas: 5 } }), '5'],
  ['an autoscaler for fewer than its minimum', replicas({ spec: { replicas: 1 } }), '2'],
  ['an autoscaler for a new release', replicas({}), ''],
];

/** `lookup` finds nothing without a cluster. The objects are as the API server returns them. */
describe('an installed release that gets', () => {
  const copy = new ChartCopy();
  copy.write('templates/decisions.yaml', () =>
    [
      'decisions:',
      ...decisions.map(([, { template: name, parameters }]) => {
        const text = JSON.stringify(JSON.stringify(parameters));
        return `  - {{ include "${name}" (${text} | fromJson) | quote }}`;
      }),
    ].join('\n'),
  );
  const { output, errors } = copy.template();
  copy.remove();
  const made = objectsOf(output).find((object) => 'decisions' in object) as unknown as
    | { readonly decisions: readonly string[] }
    | undefined;

  it.each(decisions.map(([name, , expected], index) => [name, expected, index] as const))(
    '%s: %j',
    (_, expected, index) => {
      const decision = made?.decisions[index] ?? `not rendered: ${errors}`;
      if (expected === '') expect(decision).toBe('');
      else expect(decision).toContain(expected);
    },
  );
});

it.each([
  ['postgres:17', true],
  ['registry.example:5000/library/postgres:16.4-alpine@sha256:18ab', true],
  ['postgres:19', true],
  ['registry.example:17/postgres', false],
  ['postgres:18.1-trixie', false],
  ['own/postgres:2027-01', false],
])('the image %s is refused as another version of PostgreSQL: %s', (image, isRefused) => {
  expect(template(undefined, `images.postgres="${image}"`).errors.includes('need PostgreSQL 18')).toBe(
    isRefused,
  );
});
