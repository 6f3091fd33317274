import { expect, it } from '@jest/globals';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, render } from './render.js';

const containersOf = (file?: string, ...sets: string[]) =>
  workloadsOf(objectsOf(render(file, ...sets))).flatMap(({ pod }) => pod.containers);
const postgresOf = (file?: string, ...sets: string[]) =>
  containersOf(file, ...sets).find(({ name }) => name === 'postgres');
const secondsOf = (probe) => (probe?.periodSeconds ?? 0) * (probe?.failureThreshold ?? 0);

it('no probe kills a container that starts slowly, or is starved for less than a minute', () => {
  const probed = containersOf(undefined, 'traffic.enabled=true').filter(({ livenessProbe }) => livenessProbe);
  expect(probed.map(({ name }) => name)).toEqual(expect.arrayContaining(['console', 'nginx', 'redis']));
  const hasty = probed.filter(
    ({ startupProbe, livenessProbe }) => secondsOf(startupProbe) < 600 || secondsOf(livenessProbe) < 60,
  );
  expect(hasty.map(({ name }) => name)).toEqual([]);
});

it('a single PostgreSQL server keeps its released probes, since a restart without a volume loses its data', () => {
  const exec = { command: ['pg_isready', '-q', '-h', '/tmp'] };
  expect(postgresOf('stages/04-load-balancer.yaml')).toMatchObject({
    startupProbe: { exec, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 300 },
    livenessProbe: { periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12 },
    readinessProbe: { exec, periodSeconds: 3, timeoutSeconds: 5, failureThreshold: 3 },
  });
});

it('servers with replicas are probed rarely, unless the values say otherwise', () => {
  expect(postgresOf().readinessProbe.periodSeconds).toBe(10);
  const own = postgresOf(undefined, 'pods.overrides.postgres.probes.readiness.periodSeconds=2');
  expect(own.readinessProbe.periodSeconds).toBe(2);
  expect(postgresOf(undefined, 'pods.probes.readiness.periodSeconds=5').readinessProbe.periodSeconds).toBe(5);
});

it.each([
  [
    'the released probes',
    ['secrets.existingKeys="keys"', 'secrets.existingDatabase="database"'],
    'pg_isready',
  ],
  ['the cheap probes', [], 'sh'],
])('an upgrade leaves installed servers %s, and so does not restart them', (_, sets, program) => {
  const installed = postgresOf(undefined, ...sets);
  expect(installed.readinessProbe.exec.command[0]).toBe(program);
  const copy = new ChartCopy();
  try {
    copy.install(...objectsOf(render(undefined, ...sets)));
    const upgraded = workloadsOf(objectsOf(copy.template().output));
    expect(upgraded.find(({ component }) => component === 'postgres')?.pod.containers).toEqual([installed]);
  } finally {
    copy.remove();
  }
});
