import { expect, it } from '@jest/globals';
import { chartFolder } from '../repository.js';
import { listStages } from '../plan/topology.js';
import { planSteps } from './plan-steps.js';
import { neededBytes } from './refusals.js';

const stages = listStages(chartFolder);
const valuesOf = (stage: number) => stages[stage - 1];

it('closes the shop only without a balancer, and moves data only to stages 8 and 10', () => {
  const steps = planSteps(valuesOf(1), 10, 'live', valuesOf);
  const targetsOf = (chosen: typeof steps) => chosen.map(({ to }) => to.stage.number);
  expect(targetsOf(steps.filter(({ method }) => method === 'stop-and-copy'))).toEqual([2, 3, 4]);
  expect(targetsOf(steps.filter(({ moves }) => moves.length > 0))).toEqual([8, 10]);
});

it('keeps the number of running replicas and of existing shards', () => {
  const own = { ...valuesOf(8), postgres: { ...valuesOf(8).postgres, replicas: 1, orderShards: 3 } };
  const [toNine, toTen] = planSteps(own, 10, 'live', valuesOf);
  expect(toNine).toMatchObject({ moves: [], to: { postgres: { replicas: 1, orderShards: 3 } } });
  expect(toTen.moves.at(-1)).toMatchObject({
    from: ['shop_order_1', 'shop_order_2', 'shop_order_3'],
    to: ['orders'],
  });
});

it('needs disk space for two clones, and for two copies on three servers', () => {
  const bytesFor = (server: number, data: number) =>
    neededBytes(planSteps(valuesOf(4), 10, 'live', valuesOf), { server, data });
  expect(bytesFor(1_000, 1) - bytesFor(0, 0)).toBe(2 * 1_000 + 2 * 3 * 3);
});

it('keeps one shard, and the layout, as long as the databases stay', () => {
  const own = {
    ...valuesOf(8),
    postgres: { ...valuesOf(8).postgres, orderShards: 1, layout: 'separate' as const },
  };
  expect(planSteps(own, 9, 'live', valuesOf)).toMatchObject([
    { moves: [], to: { postgres: { orderShards: 1, layout: 'separate' } } },
  ]);
});
