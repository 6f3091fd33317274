import { expect, test } from '@jest/globals';
import type { ShopNode } from '#contract/console/live.js';
import { actionsOn } from './node-actions.js';

const order: ShopNode = {
  name: 'order-1',
  service: 'order',
  kind: 'service',
  state: 'responding',
  silentMs: 0,
};
const member = { ...order, member: 'alive' };
const other = { ...member, name: 'order-2' };
const redis: ShopNode = { ...order, name: 'redis', service: 'redis', kind: 'redis' };
const operator = {
  isOperator: true,
  canSignalServers: false,
  hasNetworkFaults: false,
  instances: [member, other],
};

const obstacles = (node: ShopNode, circumstances = operator) =>
  Object.fromEntries(actionsOn(node, circumstances).map(({ act, obstacle }) => [act, obstacle]));

test('actions that are impossible have a reason', () => {
  expect(obstacles(member)).toEqual({ keepDown: 'launcherNeeded' });
  expect(obstacles(member, { ...operator, isOperator: false })['kill']).toBe('operatorNeeded');
  expect(obstacles(order)['drain']).toBe('drainNeedsStage10');
  expect(obstacles(member, { ...operator, instances: [member] })['drain']).toBe('lastInstance');
  expect(obstacles({ ...member, draining: true })).toHaveProperty('undrain', undefined);
  expect(obstacles(redis)).toEqual({
    kill: 'launcherNeeded',
    keepDown: 'launcherNeeded',
    pause: 'launcherNeeded',
  });
  expect(obstacles(redis, { ...operator, canSignalServers: true })['kill']).toBeUndefined();
});

test('a process has only the actions that can hit it', () => {
  const actions = (node: ShopNode) =>
    Object.keys(obstacles(node, { ...operator, hasNetworkFaults: true })).join(' ');
  expect(actions(member)).toBe('kill keepDown pause slow fail delay cut partition drain');
  expect(actions({ ...member, service: 'control-plane' })).toBe(
    'kill keepDown pause delay cut partition drain',
  );
  expect(actions({ ...redis, kind: 'nginx' })).toBe('kill keepDown pause');
  expect(obstacles(member)).not.toHaveProperty('delay');
});

test('each action has its command and its request', () => {
  expect(actionsOn(member, operator)[2]).toMatchObject({
    command: 'npx tristate process pause order-1 --seconds 5',
    request: 'POST /api/processes/order-1 {"act":"pause","forMs":5000}',
  });
});
