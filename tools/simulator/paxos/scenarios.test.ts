import { expect, test } from '@jest/globals';
import { observePaxos, type PaxosOutcome } from './observe.js';
import { runPaxosAct } from './run-act.js';
import { paxosActs, paxosScenarios, type PaxosChoices, type PaxosScenario } from './scenarios.js';

function perform(scenario: PaxosScenario, choices: Partial<PaxosChoices> = {}): PaxosOutcome[] {
  const all = { scheme: 1, leader: false, seed: 1, ...choices } as const;
  return paxosActs(scenario, all).map((act) =>
    observePaxos(runPaxosAct(act, all.seed).events, act.plan.acceptors),
  );
}

const numberOfValues = ({ chosen }: PaxosOutcome): number =>
  Math.max(0, ...chosen.map(({ values }) => values.length));

test.each(paxosScenarios)('%s chooses as many values as its rules allow, with any seed', (scenario) => {
  const isLong = scenario === 'duel';
  const wrong: object[] = [];
  for (let seed = 0; seed < (isLong ? 3 : 15); seed++)
    for (const acceptors of [3, 4, 5, 7]) {
      const choices = { acceptors, scheme: 1, leader: seed % 2 === 0, seed } as const;
      for (const [index, outcome] of perform(scenario, choices).entries()) {
        const expected = paxosActs(scenario, choices)[index]?.chosen;
        if (numberOfValues(outcome) !== expected) wrong.push({ seed, acceptors, index, expected });
      }
    }
  expect(wrong).toEqual([]);
});

test('the crash of the only acceptor delays learning until its restart', () => {
  const [outcome] = perform('one-acceptor-dies');
  expect(outcome?.learned).toEqual({ 'learner-1': ['V1'] });
});

test('a late acceptor must accept a second value, unless the proposer asks a majority first', () => {
  expect(perform('latecomer')[0]).toMatchObject({ accepted: ['V1', 'V2'] });
  expect(perform('learn-first')[0]).toMatchObject({ accepted: ['V1'] });
});

test('an ignored Prepare saves three messages for each acceptor', () => {
  const [answered, ignored] = perform('ignored-prepare', { acceptors: 5 });
  expect((answered?.messages ?? 0) - (ignored?.messages ?? 0)).toBe(15);
});

test('reads of a value that a minority has accepted differ, and completed reads agree', () => {
  const [hasty, complete] = perform('minority-read');
  expect(hasty?.reads).toEqual(['V1', 'nothing']);
  expect(complete?.chosen).toEqual([{ slot: 1, values: ['V1'] }]);
});

test.each([
  [1, 20],
  [2, 8],
  [3, 14],
] as const)('scheme %i needs %i messages for 5 acceptors and 4 learners', (scheme, messages) => {
  const [all, crashed] = perform('learners', { scheme });
  expect(all?.messagesToLearners).toBe(messages);
  expect(Object.keys(crashed?.learned ?? {})).toHaveLength(scheme === 2 ? 0 : 3);
});

test('the next leader fills the gap in the log, and a command needs one round trip', () => {
  const [outcome] = perform('log');
  expect(outcome?.chosen.map(({ values }) => values)).toEqual([
    ...[['op1'], ['op2'], ['op3'], ['no-op'], ['op5'], ['op6']],
  ]);
  expect(outcome).toMatchObject({ phase1Messages: 6, phase2Messages: { op1: 6, op2: 6 } });
});
