import { describe, expect, it } from '@jest/globals';
import { chooseValues } from '#launcher/plan/topology.js';
import { leavesOf, mappingOf, overlay } from '#launcher/plan/values/mapping.js';
import { readValuesFile } from '#launcher/plan/values/values-file.js';
import { seededRandom } from '#protocols/seeded-random.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { schemaFindings } from './kubernetes-schemas.js';
import { brokenRules, serviceName } from './naming-rules.js';
import { ChartCopy, objectsOf, templateOf, templateOfParent, valueFiles } from './render.js';
import { chartFolder } from './tools.js';
import { defaults } from './values-table.js';

/** YAML reads these as something else than a text, unless they have quotes. */
const ambiguous = ['123', '1e3', '0x1f', '1.5', '007', 'true', 'no', 'y', 'on', 'null', '2026-01-01'];

/** The same seed gives the same input. */
function generatorOf(seed) {
  const random = seededRandom(seed * 7919);
  const pick = (choices) => choices[Math.floor(random() * choices.length)];
  const word = (length, inner) =>
    Array.from({ length }, (_, index) =>
      pick(index === 0 || index === length - 1 ? 'abcxyz019' : inner),
    ).join('');
  /** Any name that Helm accepts. Kubernetes' limits lie near the lengths. */
  const release = () => {
    if (random() < 0.2) return pick(ambiguous);
    const name = word(pick([1, 2, 8, 30, 31, 32, 39, 40, 41, 53]), pick(['abc1-', 'abcdef1-.', 'a--']));
    return name.replace(/[.-]*\.[.-]*/g, (signs) => '.'.padEnd(signs.length, 'z'));
  };
  return { random, pick, release };
}

/** Blanks in the topology would bring back parts of stage 10, and contradict another stage. */
const mayBeBlank = [...leavesOf(defaults).keys()]
  .flatMap((path) => path.split('.').map((_, index, keys) => keys.slice(0, index + 1).join('.')))
  .filter((path) => !/^(services|transport|frontDoor|postgres|store)\b/.test(path));

function valuesOf({ random, pick }) {
  const scalar = () => pick([...ambiguous, 'text', 1, 12_345_678, 0.5, true, false]);
  const quantities = () => ({
    cpu: pick([1, 0.25, '100m', '.5']),
    memory: pick([2 ** 30, '1.5Gi', '1e9', '500M']),
  });
  const changes = [
    ...[1, 2, 3, 4, 5, 6].map(() => mappingOf(pick(mayBeBlank), null)),
    {
      global: {
        imageRegistry: 'mirror.example:5000',
        imagePullSecrets: [pick(ambiguous)],
        storageClass: '123',
      },
    },
    { nameOverride: pick([...ambiguous, 'a.b', 'shop']) },
    { fullnameOverride: pick([...ambiguous, 'a.b', 'x'.repeat(40)]) },
    { resources: { [pick(['service', 'postgres', 'nginx'])]: { requests: quantities(), limits: null } } },
    {
      pods: { labels: { tier: scalar() }, annotations: { note: scalar() }, nodeSelector: { zone: scalar() } },
    },
    { pods: { priorityClassName: pick(ambiguous), tolerations: [{ key: 'spot', value: scalar() }] } },
    { pods: { userIds: 'platform', overrides: { postgres: { labels: { tier: scalar() } } } } },
    { serviceAccount: { name: pick(ambiguous), annotations: { role: scalar() } } },
    { extraEnv: [{ name: 'EXTRA', value: scalar() }], image: { tag: pick([20260101, 'v1', '1.10']) } },
    { persistence: { enabled: true, size: pick(['1.5Gi', '10G', 2 ** 32]), storageClass: pick(ambiguous) } },
    { autoscaling: { enabled: true, targetCpu: pick([1, 0.5, '200m']) }, traffic: { enabled: true } },
    { exposure: { ingress: { enabled: true, className: pick(ambiguous), tlsSecret: pick(ambiguous) } } },
    { exposure: { httpRoute: { enabled: true, gateway: pick(ambiguous), gatewayNamespace: '123' } } },
    { monitoring: { prometheusRule: { enabled: true, labels: { 'app.kubernetes.io/part-of': scalar() } } } },
  ];
  const stage = pick(valueFiles.filter((file) => file.startsWith('stages/')));
  if (stage.includes('10'))
    changes.push({ services: { [pick(['on', 'twenty-letters-names'])]: { program: 'a.js', replicas: 2 } } });
  return changes
    .filter(() => random() < 0.6)
    .reduce(overlay, readValuesFile(`${chartFolder}/${stage}`).values);
}

const seeds = (count) => Array.from({ length: count }, (_, index) => index + 1);

describe('a random release name with random values', () => {
  const rendered = new Set();

  it.each(sampleOf(seeds(60), 10))('follows the naming rules of Kubernetes with seed %i', (seed) => {
    const generator = generatorOf(seed);
    const [release, values] = [generator.release(), valuesOf(generator)];
    const alias = generator.pick([undefined, undefined, undefined, 'demoShop', 'My_Shop2', 'L'.repeat(70)]);
    const { output, errors } =
      alias === undefined
        ? templateOf(release, values)
        : templateOfParent(release, [{ alias }], { [alias]: values });
    const input = { release, alias, values };
    expect({ input, errors, broken: brokenRules(objectsOf(output)) }).toEqual({
      input,
      errors: '',
      broken: [],
    });
    expect(() => chooseValues(chartFolder, { own: { values, sources: [], notices: [] } })).not.toThrow();
    for (const object of objectsOf(output)) rendered.add(object);
  });

  // One process checks the objects of all seeds, since it takes long to load the schemas.
  it('matches the schemas of Kubernetes', () => {
    expect(schemaFindings([...rendered])).toEqual([]);
  });
});

describe('the names of 1,000 random releases', () => {
  const releases = [...new Set(seeds(1_000).map((seed) => generatorOf(seed).release()))];
  const copy = new ChartCopy();
  copy.write('templates/names.yaml', () =>
    [
      'names:',
      `{{- range splitList " " "${releases.join(' ')}" }}`,
      '  - {{ include "tristate.fullname" (dict "Release" (dict "Name" . "Namespace" "") "Chart" $.Chart "Values" $.Values) | quote }}',
      '{{- end }}',
    ].join('\n'),
  );
  const [{ names }] = objectsOf(copy.templateOf('shop', '--show-only', 'templates/names.yaml').output);
  copy.remove();
  /** The rule of version 0.2. */
  const formerName = (release) => `${release}-tristate`.slice(0, 40).replace(/-$/, '');
  const wasValid = (_, index) => serviceName.test(formerName(releases[index]));

  it('are valid for a Service, and leave room for the names of the components', () => {
    expect(names).toHaveLength(releases.length);
    expect(names.filter((name) => !serviceName.test(name) || name.length > 40)).toEqual([]);
  });

  it('are those of version 0.2, wherever it could be installed', () => {
    expect(names.filter(wasValid)).toEqual(releases.filter(wasValid).map(formerName));
  });

  it('differ from each other, if they were rewritten', () => {
    const rewritten = names.filter((name, index) => !wasValid(name, index));
    expect(rewritten.length).toBeGreaterThan(100);
    expect(new Set(rewritten).size).toBe(rewritten.length);
  });
});
