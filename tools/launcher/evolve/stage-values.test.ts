import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { chartFolder, repositoryRoot } from '../repository.js';
import { shopValues } from '../servers/shop-values.js';
import { readOwnValues } from '../plan/values/own-values.js';
import { readSchema } from '../plan/values/schema.js';
import { planSteps } from './plan-steps.js';
import { describeReplaced, differencesFromStage, setOptionsOf, valuesOnTheWay } from './stage-values.js';

const schema = readSchema(chartFolder);
const tickets = join(repositoryRoot, 'examples/tickets/values.yaml');

async function plan(stage: number, ofUp: string[], to: number, ofEvolve: object = {}) {
  const own = await readOwnValues({ set: ofUp }, schema);
  const ahead = await readOwnValues(ofEvolve, schema);
  const { values } = shopValues({ stage, own });
  const steps = planSteps(values, to, 'live', (next) => valuesOnTheWay({ own }, ahead, next, to).values);
  return { stages: steps.map((step) => step.to), notices: describeReplaced(values, steps, own, ahead) };
}

it('grows into a stage 10 with three instances and an added service', async () => {
  const { stages, notices } = await plan(7, [], 10, {
    set: ['services.order.replicas=3'],
    values: [tickets],
  });
  expect(stages.map(({ services }) => [services.order.replicas, services['tickets'].replicas])).toEqual([
    [0, 0],
    [3, 0],
    [3, 2],
  ]);
  expect(notices).toEqual([]);
});

it('creates the shards that a later stage is asked to have', async () => {
  const { stages } = await plan(7, [], 9, { set: ['postgres.orderShards=4'] });
  expect(stages.map(({ postgres }) => postgres.orderShards)).toEqual([4, 4]);
});

it('names each value that a stage replaces, or that a running shop cannot take', async () => {
  const ofUp = ['services.order.replicas=3', 'postgres.orderShards=4', 'log.level=warn'];
  const { notices } = await plan(9, ofUp, 10, {
    set: ['postgres.replicas=1', 'postgres.sharedBuffersMb=64'],
  });
  expect(notices).toEqual([
    'Stage 10 replaces your services.order.replicas=3 with 2.',
    'Stage 10 replaces your postgres.orderShards=4 with 1.',
    'To choose the values of the stages ahead, pass --set or --values to `evolve`.',
    'Stage 10 will have postgres.replicas=2 instead of 1: `evolve` does not change this in a running shop.',
    'postgres.sharedBuffersMb=64 takes full effect at the next start.',
  ]);
});

it('writes options with which `up` gets the same values', async () => {
  const { stages } = await plan(9, ['postgres.replicas=1'], 10, { values: [tickets] });
  const options = [
    ...setOptionsOf(differencesFromStage(stages[0])).matchAll(/ --(set|set-json) '?([^ ']+)/g),
  ];
  const given = (name: string) => options.filter(([, option]) => option === name).map(([, , text]) => text);
  const own = await readOwnValues({ set: given('set'), setJson: given('set-json') }, schema);
  expect(shopValues({ stage: 10, own }).values).toEqual(stages[0]);
});
