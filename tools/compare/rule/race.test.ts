import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, jest, test } from '@jest/globals';
import { runsAll } from '../../../tests/support/run/runs-all.js';
import { toBlock } from './figures.js';
import { judge } from './judge.js';
import { equalWorlds, unequalWorlds } from './race-for-test.js';
import { race } from './race.js';
import { criticalValue } from './student.js';

async function simulate(kind, name, runs, rate = 30) {
  const workerData = { world: [kind, name], runs, rate };
  return (
    await once(new Worker(join(import.meta.dirname, 'race-for-test.js'), { workerData }), 'message')
  )[0];
}

const shareOf = (results, passes) => results.filter(passes).length / results.length;
const factor = runsAll ? 5 : 1;
jest.setTimeout(600_000);

test.each(Object.keys(equalWorlds))(
  'equal candidates get a winner in at most 2 %% of the runs: %s',
  async (name) => {
    // A race with bursts has many short rounds, and takes ten times as long.
    const results = await simulate('equal', name, factor * (name === 'bursts of errors' ? 50 : 300));
    expect(shareOf(results, ({ outcome }) => outcome === 'better')).toBeLessThanOrEqual(0.02);
  },
);

test.each(Object.keys(unequalWorlds))(
  'a better candidate wins nine of ten runs, and is never called equal: %s',
  async (name) => {
    const results = await simulate('unequal', name, factor * 30, 150);
    expect(results.map(({ outcome }) => outcome)).not.toContain('equal');
    const right = name === 'stalls' ? ['1', '2', '3'] : ['1'];
    expect(shareOf(results, ({ winner }) => right.includes(winner))).toBeGreaterThanOrEqual(0.9);
  },
);

test('easy cases end after about a minute, and equality needs enough requests', async () => {
  const [slow] = await simulate('unequal', 'a slow server', 1, 300);
  const [same] = await simulate('equal', 'steady servers', 1, 300);
  const [sparse] = await simulate('equal', 'steady servers', 1, 10);
  expect([slow.outcome, same.outcome, sparse.outcome]).toEqual(['better', 'equal', 'unknown']);
  expect(Math.max(slow.tookMs, same.tookMs)).toBeLessThan(80_000);
  expect(sparse.tookMs).toBeLessThanOrEqual(180_000);
});

test('the interval contains the true gain in 98 % of the runs, although a race ends when it looks best', async () => {
  const results = await simulate('unequal', 'a slow server on a busy machine', factor * 200);
  expect(shareOf(results, ({ gain }) => gain.low < 40 && gain.high > 40)).toBeGreaterThanOrEqual(0.98);
});

/** 1,000 requests of `usualMs`, of which 2 % take `tailMs`. */
const block = (usualMs, tailMs, errors = 0) =>
  toBlock(
    Array.from({ length: 1_000 - errors }, (_, index) => (index < 20 ? tailMs : usualMs)),
    1_000,
    errors,
  );
const roundsOf = (blocks, length = 8) => Array.from({ length }, () => new Map(Object.entries(blocks)));

test.each([
  ['errors', 'b'],
  ['mean', 'b'],
  ['p99', 'c'],
])('where the latencies disagree, %s chooses %s', (by, winner) => {
  const rounds = roundsOf({ a: block(50, 300), b: block(10, 400), c: block(70, 80) });
  expect(judge(rounds, ['a', 'b', 'c'], by).winners[0]).toBe(winner);
});

test('a single round tells nothing, however large the difference', () => {
  const rounds = roundsOf({ a: block(400, 400), b: block(40, 40) }, 1);
  expect(judge(rounds, ['a', 'b'], 'errors').outcome).toBe('unknown');
});

test('each candidate follows each other candidate', async () => {
  const order = [];
  const measure = async (name) => (order.push(name), block(10, 10));
  const options = { by: 'errors', seed: 1, budgetMs: 1, firstSeconds: 1, rounds: 20 };
  await race({ names: () => ['a', 'b', 'c'], measure, elapsedMs: () => 0 }, options);
  for (const pair of ['ab', 'ac', 'ba', 'bc', 'ca', 'cb'])
    expect(order.join('').split(pair).length).toBeGreaterThan(3);
});

test.each([
  [1, 0.025, 12.706],
  [4, 0.001, 7.173],
  [9, 0.025, 2.262],
  [30, 0.0005, 3.646],
])("Student's t with %i degrees exceeds, with the risk %f, %f", (degrees, risk, value) =>
  expect(criticalValue(degrees, risk)).toBeCloseTo(value, 2),
);
