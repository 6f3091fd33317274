import { expect, test } from '@jest/globals';
import { describeMachines } from '#contract/machines.js';
import { chartFolder } from '../repository.js';
import { chooseValues } from './topology.js';
import { readOwnValues } from './values/own-values.js';
import { readSchema } from './values/schema.js';
import { planMachines } from './values/plan-machines.js';

const choose = async (stage: number, set: string) =>
  chooseValues(chartFolder, { stage, own: await readOwnValues({ set: [set] }, readSchema(chartFolder)) });
const plan = async (stage: number, set: string, names: string[]) =>
  planMachines(
    (await choose(stage, set)).values,
    names.map((name) => ({ name, kind: name === 'tcp-proxy' ? name : 'service' })),
  );

test('application and database share a machine at stage 1, and have one each at stage 2', async () => {
  const processes = ['postgres', 'monolith'];
  expect(await plan(1, 'machines.cpu=0.2', processes)).toEqual([{ name: 'monolith', cores: 0.2, processes }]);
  expect(await plan(2, 'machines.cpu=200m', processes)).toEqual(
    processes.map((name) => ({ name, cores: 0.2, processes: [name] })),
  );
});

test('an instance overrides its service, which overrides the default; watchers need an override', async () => {
  const set =
    'machines.cpu=0.2,machines.overrides.order=0.5,machines.overrides.order-2=0.1,machines.overrides.nginx=0,machines.overrides.store-1=1';
  const limited = ['order-1', 'order-2', 'redis', 'store-1'];
  const others = ['nginx', 'store-2', 'control-plane', 'database-failover-1', 'tcp-proxy', 'order-1.next'];
  const machines = await plan(10, set, [...limited, ...others]);
  expect(machines.map(({ name, cores }) => `${name} ${cores}`)).toEqual([
    'order-1 0.5',
    'order-2 0.1',
    'redis 0.2',
    'store-1 1',
  ]);
  expect(describeMachines({ method: 'signals', machines })).toMatch(/order-2 with 0.1 core.*stand-in/);
});

test.each([
  ['machines.overrides.postgress-2=1', 'did you mean postgres-2?'],
  ['machines.cpu=0.01', 'at least 0.05 core'],
  ['machines.cpu=200', 'is 200 cores: write 200m'],
  ['machines.overrides.postgres=500', 'is 500 cores: write 500m'],
  ['machines.cpu=-1', 'machines.cpu must be >= 0'],
  ['machines.cpu=much', 'machines.cpu must be a number of cores'],
])('%s is refused', (set, message) => expect(choose(5, set)).rejects.toThrow(message));

test.each([
  [4, 'machines.overrides.monolith-4=1', 'this stage has no such machine'],
  [1, 'machines.overrides.postgres=1', "PostgreSQL shares the monolith's machine"],
  [1, 'machines.method=signals', 'machines.cpu is 0'],
])('at stage %i, %s has no effect', async (stage, set, reason) =>
  expect((await choose(stage, set)).notices).toEqual([expect.stringContaining(reason)]),
);

test.each([
  ['machines.cpu=0.2', 3],
  ['machines.cpu=2,machines.overrides.postgres-2=0.5', 3],
  ['machines.cpu=0.2,postgres.patience=1', 1],
  ['machines.cpu=0.2,machines.overrides.postgres=1', 1],
])('with %s, postgres.patience is %i', async (set, patience) =>
  expect((await choose(5, set)).values.postgres.patience).toBe(patience),
);
