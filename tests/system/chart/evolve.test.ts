import { describe, expect, it } from '@jest/globals';
import { listWarnings } from '#deploy/chart-warnings.js';
import { planSchema } from '#services/evolve/plan.js';
import { brokenRules } from './naming-rules.js';
import { workloadsOf } from './pods.js';
import { ChartCopy, objectsOf, render, template } from './render.js';
import { chartFolder } from './tools.js';

const [cache, split, applications, services] = [
  '07-cache',
  '08-database-split',
  '09-application-split',
  '10-services',
].map((name) => `stages/${name}.yaml`);
const shared = { account: ['shop'], inventory: ['shop'], orders: ['shop'] };
const sharded = {
  account: ['shop_account'],
  inventory: ['shop_inventory'],
  orders: ['shop_order_1', 'shop_order_2'],
};
const ofServices = { account: ['account'], inventory: ['inventory'], orders: ['orders'] };

function upgrade(from, to, ...options) {
  const copy = new ChartCopy();
  copy.install(...objectsOf(render(from)));
  // `helm template` does not print the notes.
  copy.write(
    'templates/notes.yaml',
    () => 'notes: {{ include (print .Template.BasePath "/NOTES.txt") . | quote }}',
  );
  const outcome = copy.templateOf('tristate', '--is-upgrade', '--values', `${chartFolder}/${to}`, ...options);
  copy.remove();
  const objects = objectsOf(outcome.output);
  const { notes = '' } = objects.find((object) => 'notes' in object) ?? {};
  return { ...outcome, objects: objects.filter(({ kind }) => kind), warnings: listWarnings(notes) };
}

const jobOf = ({ output }) =>
  workloadsOf(objectsOf(output).filter(({ kind }) => kind)).find(({ component }) => component === 'evolve');
const planOf = (outcome) => planSchema.parse(JSON.parse(jobOf(outcome).pod.containers[0].args.at(-1)));

describe('a change of the stage with no option set', () => {
  const toShards = upgrade(cache, split);

  it('has a Job that carries the data from the installed databases to those of the new stage', () => {
    expect(planOf(toShards)).toMatchObject({ from: shared, to: sharded, toStage: 8 });
    expect(planOf(toShards).servers).toHaveLength(3);
    expect(brokenRules(toShards.objects)).toEqual([]);
    expect(planOf(upgrade(applications, services))).toMatchObject({
      from: sharded,
      to: ofServices,
      create: expect.arrayContaining(['orders', 'coordinator']),
    });
  });

  it('gives the Job the installed passwords, and the new ones that the release gets afterwards', () => {
    const [ofJob, ofRelease] = ['tristate-evolve', 'tristate-database'].map(
      (name) =>
        toShards.objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name).data,
    );
    expect(Object.keys(ofJob)).toEqual(
      expect.arrayContaining(['postgres.password', 'shop_order_2.password']),
    );
    expect(ofJob['postgres.password']).toBe('UkFORE9N');
    expect(ofRelease).toMatchObject(ofJob);
  });

  it('has no Job if the databases stay the same', () => {
    const outcome = upgrade(split, applications);
    expect([outcome.errors, jobOf(outcome)]).toEqual(['', undefined]);
  });

  it('takes the former stage from evolve.fromStage without a cluster, and creates nothing on an external server', () => {
    const outcome = template('ci/managed-databases-values.yaml', 'evolve.fromStage=8');
    expect(planOf(outcome)).toMatchObject({
      from: sharded,
      to: ofServices,
      create: [],
      urlParameters: expect.stringContaining('sslmode=verify-full'),
    });
  });

  it('takes evolve.fromStage for an installed stage that lacks its data, but not against an installed change', () => {
    expect(planOf(upgrade(services, services, '--set', 'evolve.fromStage=7')).from).toEqual(shared);
    expect(planOf(upgrade(split, services, '--set', 'evolve.fromStage=7')).from).toEqual(sharded);
  });

  it('jumps over several stages', () => {
    const outcome = upgrade('stages/01-single.yaml', services);
    expect(planOf(outcome)).toMatchObject({ from: shared, to: ofServices, toStage: 10 });
    expect(outcome.warnings).toEqual([]);
  });

  it('is refused towards an earlier stage with other databases', () => {
    expect(upgrade(services, cache).errors).toMatch(
      /cannot move back from stage 10 to stage 7.*evolve.enabled=false/,
    );
  });
});

it('evolve.enabled=false leaves the customers behind, with a warning', () => {
  const outcome = upgrade(cache, split, '--set', 'evolve.enabled=false');
  const letsServersOpen = ({ objects }) => objects.some(({ data }) => data?.['leave-data'] !== undefined);
  expect(jobOf(outcome)).toBeUndefined();
  expect([outcome, upgrade(cache, split)].map(letsServersOpen)).toEqual([true, false]);
  expect(outcome.warnings).toEqual([
    expect.stringMatching(/^! .* orders of stage 7 have stayed.*\n {2}`helm rollback`/),
  ]);
});
