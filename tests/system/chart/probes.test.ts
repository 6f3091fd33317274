import { expect, it } from '@jest/globals';
import { workloadsOf } from './pods.js';
import { objectsOf, render } from './render.js';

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

it.each(['stages/01-single.yaml', 'stages/10-services.yaml'])(
  'the startup probe of %s lets an empty PostgreSQL server wait a year for its restore',
  (file) => {
    expect(secondsOf(postgresOf(file).startupProbe)).toBeGreaterThan(365 * 24 * 3600);
  },
);

it('servers with replicas are probed rarely, unless the values say otherwise', () => {
  expect(postgresOf().readinessProbe.periodSeconds).toBe(10);
  const own = postgresOf(undefined, 'pods.overrides.postgres.probes.readiness.periodSeconds=2');
  expect(own.readinessProbe.periodSeconds).toBe(2);
  expect(postgresOf(undefined, 'pods.probes.readiness.periodSeconds=5').readinessProbe.periodSeconds).toBe(5);
});
