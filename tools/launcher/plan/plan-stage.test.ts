import { expect, test } from '@jest/globals';
import { planStage } from './plan-stage.js';
import { chartFolder } from '../repository.js';
import { readValues } from './topology.js';

const plan = (stage: number) => planStage(readValues(chartFolder, stage));

test('stage 1 has one service, with PostgreSQL on its machine', () => {
  const { nodes, databases, hasDatabaseMachine, transport } = plan(1);
  expect(nodes).toEqual([
    { name: 'monolith', service: 'monolith', kind: 'service', databases: ['shop'] },
    { name: 'postgres', service: 'postgres', kind: 'postgres', databases: [] },
  ]);
  expect({ databases, hasDatabaseMachine, transport }).toEqual({
    databases: ['shop'],
    hasDatabaseMachine: false,
    transport: undefined,
  });
  expect(plan(2).hasDatabaseMachine).toBe(true);
});

test('stage 8 names all servers, and the databases of each service', () => {
  const { nodes, databases } = plan(8);
  expect(nodes.map(({ name, role }) => role ?? name)).toEqual([
    'nginx',
    'database-failover',
    'monolith-1',
    'monolith-2',
    'monolith-3',
    'search',
    'redis',
    'primary',
    'replica',
    'replica',
  ]);
  expect(databases).toEqual(['shop_account', 'shop_inventory', 'shop_order_1', 'shop_order_2']);
  expect(nodes.find(({ name }) => name === 'monolith-1')?.databases).toEqual(databases);
  expect(nodes.find(({ name }) => name === 'search')?.databases).toEqual(['shop_inventory']);
  expect(nodes.find(({ name }) => name === 'database-failover')?.databases).toEqual([]);
});

test('services that call each other name their protocol', () => {
  expect([8, 9, 10].map((stage) => plan(stage).transport)).toEqual([undefined, 'rest', 'grpc']);
});
