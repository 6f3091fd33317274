import { expect, test } from '@jest/globals';
import { observeRaft, raftAct, raftScenarios, runRaftAct, type RaftChoices } from './scenarios.js';

const choices: RaftChoices = { seed: 1, compacted: false, dieAt: 0 };

test.each([
  ...raftScenarios.map((name) => ({ ...choices, name })),
  ...[1, 2, 3, 4].map((dieAt) => ({ ...choices, name: 'replication' as const, dieAt })),
  { ...choices, name: 'follower-dies' as const, compacted: true },
])(
  '$name shows its lesson with any seed (crash at $dieAt, compacted: $compacted)',
  ({ name, ...options }) => {
    const wrong: number[] = [];
    for (let seed = 0; seed < 20; seed++) {
      const act = raftAct(name, { ...options, seed });
      if (!act.expected(observeRaft(runRaftAct(act, seed).events))) wrong.push(seed);
    }
    expect(wrong).toEqual([]);
  },
);

test('split-vote elects nobody in the first term, with any seed', () => {
  for (let seed = 0; seed < 50; seed++) {
    const { leaders } = observeRaft(runRaftAct(raftAct('split-vote', choices), seed).events);
    expect(leaders.filter(({ term }) => term === 1)).toEqual([]);
  }
});
