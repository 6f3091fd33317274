import { expect, test } from '@jest/globals';
import { parseActions } from '#simulator/group/action.js';
import { commitGroup as commit } from './commit-group.js';
import type { Choice, Simulation } from './simulation.js';
import { simulation as paxos } from './paxos-simulation.js';
import { simulation as raft } from './raft-simulation.js';

const choose = (scenario: string, actions = '', act = 0): Choice => ({
  ...{ scenario, act, actions: parseActions(actions) },
  parameter: () => undefined,
});

test.each<[string, Simulation]>([
  ['Paxos', paxos],
  ['Raft', raft],
  ['the commit protocols', commit],
])('every scenario of %s runs to its end', (_name, simulation) => {
  for (const scenario of simulation.scenarios)
    for (const act of [0, ...simulation.actsOf(choose(scenario), 'en').keys()]) {
      const choice = choose(scenario, '', act);
      const { members } = simulation.runUntil(choice, simulation.durationOf(choice));
      expect(members.some(({ log }) => log.length > 0)).toBe(scenario !== 'duel' || act === 1);
    }
});

test('a dropped message and a stopped process change the simulation', () => {
  const stateOf = (actions: string): readonly string[] =>
    paxos.runUntil(choose('promise', actions), 24).messages.map(({ name }) => name);
  expect(stateOf('').length).toBeGreaterThan(0);
  expect(stateOf('1 drop 1; 1 drop 2')).toHaveLength(0);
  const { members } = raft.runUntil(choose('first-election', '50 stop server-2'), 60);
  expect(members.map(({ state }) => state.isRunning)).toEqual([true, false, true]);
});

test('a service holds its locks until the coordinator is back, and the customer does not know the outcome', () => {
  const { members } = commit.runUntil(choose('participants-block'), 4_000);
  expect(
    members.map(({ name, doing, held }) => [name, doing, held && `${held.kind} ${Math.round(held.ms)}`]),
  ).toEqual([
    ['customer', 'unknown', undefined],
    ['coordinator', 'asks', undefined],
    ['inventory', 'prepared', 'locked 3800'],
    ['account', 'prepared', 'locked 3600'],
    ['order', 'prepared', 'locked 3400'],
  ]);
});
