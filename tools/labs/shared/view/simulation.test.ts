import { expect, test } from '@jest/globals';
import { parseActions } from '#simulator/group/action.js';
import { commitGroup as commit } from '../../commit/view/commit-group.js';
import { simulation as paxos } from '../../paxos/view/paxos-simulation.js';
import { simulation as raft } from '../../raft/view/raft-simulation.js';
import { momentOf, record, sentenceOf } from './record.js';
import type { Choice, Simulation } from './simulation.js';

const choose = (scenario: string, actions = '', act = 0): Choice => ({
  ...{ scenario, act, actions: parseActions(actions) },
  parameter: () => undefined,
});
const momentAt = (simulation: Simulation, choice: Choice, atMs: number) =>
  momentOf(record(simulation, choice), atMs);

test.each<[string, Simulation]>([
  ['Paxos', paxos],
  ['Raft', raft],
  ['the commit protocols', commit],
])('every scenario of %s runs to its end', (_name, simulation) => {
  for (const scenario of simulation.scenarios)
    for (const act of [0, ...simulation.actsOf(choose(scenario), 'en').keys()]) {
      const members = [...momentAt(simulation, choose(scenario, '', act), Infinity).members.values()];
      const hasResult = members.some(({ log, outcome }) => log.length > 0 || outcome !== undefined);
      expect(hasResult).toBe(scenario !== 'duel' || act === 1);
    }
});

test('a dropped message and a stopped process change the simulation', () => {
  const inFlight = (actions: string) => momentAt(paxos, choose('promise', actions), 24).messages;
  expect(inFlight('').length).toBeGreaterThan(0);
  expect(inFlight('1 drop 1; 1 drop 2')).toHaveLength(0);
  const { members } = momentAt(raft, choose('first-election', '50 stop server-2'), 60);
  expect([...members.values()].map(({ isRunning }) => isRunning)).toEqual([true, false, true]);
});

test('actions on unknown processes and messages change nothing', () => {
  const stepsOf = (actions: string) => record(raft, choose('leader-dies', actions)).steps;
  expect(stepsOf('5 unlink server-1 nobody; 6 stop nobody; 7 drop 9999')).toEqual(stepsOf(''));
});

test('a service holds its locks until the coordinator is back, and the customer does not know the outcome', () => {
  const { members } = momentAt(commit, choose('participants-block'), 4_000);
  expect(
    [...members].map(([name, { state, mark, heldFromMs }]) => [
      name,
      state[0],
      heldFromMs && `${mark} ${Math.round(4_000 - heldFromMs)}`,
    ]),
  ).toEqual([
    ['customer', 'does not know', undefined],
    ['coordinator', 'asks the services', undefined],
    ['inventory', 'voted yes', 'locked 3800'],
    ['account', 'voted yes', 'locked 3600'],
    ['order', 'voted yes', 'locked 3400'],
  ]);
});

test('the Raft server whose election timer ends first asks for votes at that time, and a leader has no timer', () => {
  const recording = record(raft, choose('first-election'));
  const [[name, { timer }]] = [...momentOf(recording, 0).members].sort(
    ([, one], [, other]) => one.timer.untilMs - other.timer.untilMs,
  );
  expect(recording.steps[0]).toMatchObject({
    kind: 'timeout',
    who: [name],
    atMs: expect.closeTo(timer.untilMs),
  });
  for (const member of momentOf(recording, Infinity).members.values())
    expect(member.timer === undefined).toBe(member.mark === 'leader');
});

test('a visitor who stops the leader at the end of a scenario sees the next election', () => {
  const { steps } = record(raft, choose('replication', '260 stop server-1'));
  expect(steps.filter(({ kind }) => kind === 'elected').map(({ number }) => number)).toEqual([1, 2]);
});

test.each([
  [['server-2'], 'server-2 votes for', 'server-2 投票给'],
  [['server-2', 'server-3'], 'server-2 and server-3 vote for', 'server-2、server-3 投票给'],
  [
    ['server-2', 'server-3', 'server-4', 'server-5'],
    'server-2, 3, 4 and 5 vote for',
    'server-2、3、4、5 投票给',
  ],
])('a sentence agrees with its subjects %j', (who, en, zh) => {
  const step = { kind: 'votes', who, other: 'server-1', number: 1, atMs: 0 };
  expect([sentenceOf(raft, step, 'en'), sentenceOf(raft, step, 'zh')]).toEqual([
    expect.stringContaining(en),
    expect.stringContaining(zh),
  ]);
});

test('the split vote has both candidates after two steps of pre-vote', () => {
  const kinds = record(raft, choose('split-vote')).steps.map(({ kind }) => kind);
  expect(kinds.slice(0, 4)).toEqual(['timeout', 'timeout', 'runs', 'runs']);
});

test.each(raft.scenarios)(
  '%s repeats a sentence only after a fault, a repair or a new leader',
  (scenario) => {
    let told = [];
    for (const step of record(raft, choose(scenario)).steps) {
      if (/^(stop|restart|blank|cut|join|(un)?link|elected|\/promote)$/.test(step.kind)) told = [];
      const sentence = sentenceOf(raft, step, 'en');
      expect(told).not.toContain(sentence);
      told.push(sentence);
    }
  },
);
