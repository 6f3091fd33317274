import { expect, test } from '@jest/globals';
import { toBlock } from './figures.js';
import { judge } from './judge.js';

const block = (latencyMs: number, errors: number) =>
  toBlock(
    Array.from({ length: 1_000 - errors }, () => latencyMs),
    1_000,
    errors,
  );

test.each([
  ['fails every request', block(50, 0), block(0, 1_000)],
  ['fails its slow requests', block(50, 0), block(5, 100)],
  ['fails a little more', block(50, 100), block(5, 120)],
])('the side that %s never wins on latency', (_, sound, failing) => {
  const rounds = Array.from({ length: 12 }, () => new Map(Object.entries({ sound, failing })));
  for (const by of ['mean', 'p99'] as const)
    for (const names of [
      ['sound', 'failing'],
      ['failing', 'sound'],
    ])
      expect(judge(rounds, names, by).winners).not.toContain('failing');
});
