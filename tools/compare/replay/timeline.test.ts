import { expect, test } from '@jest/globals';
import { Timeline } from './timeline.js';

const at = (second: number, path = '/a') => ({ method: 'GET', path, logged: { atMs: 1_000 * second } });

test("keeps the log's bursts at twice their speed, and begins again after its end", () => {
  const timeline = new Timeline([at(0), ...Array.from({ length: 18 }, () => at(4, '/burst')), at(9)], 2, 1);
  expect([timeline.rate, timeline.lengthMs]).toEqual([4, 5_000]);
  const { timesMs, sequence } = timeline.cut(6_000, 0, 2_000);
  expect(timesMs.filter((atMs) => atMs >= 1_000 && atMs < 1_500)).toHaveLength(18);
  expect(sequence.map(({ kind }) => kind)).toEqual(Array.from({ length: 18 }, () => 0));
});

test('needs times', () => {
  expect(() => new Timeline([{ method: 'GET', path: '/' }], 1, 1)).toThrow('--speed needs a log');
});
