import { expect, it } from '@jest/globals';
import { formatOffset, parseOffset } from './clock-offset.js';

it.each([
  ['-30s', -30_000],
  ['−30 s', -30_000],
  ['+8h', 28_800_000],
  ['1.5s', 1_500],
  ['-30', undefined],
  ['--30s', undefined],
  ['-', undefined],
  ['soon', undefined],
])('reads the offset %s', (text, ms) => {
  expect(parseOffset(text)).toBe(ms);
});

it('writes an offset with its sign', () => {
  expect([-30_000, 28_800_000, 1_500, -200].map(formatOffset)).toEqual(['-30s', '+8h', '+1.5s', '-200ms']);
});
