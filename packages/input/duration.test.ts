import { describe, expect, it } from '@jest/globals';
import { formatDuration, parseDuration } from './duration.js';

describe('a duration', () => {
  it.each([
    ['500ms', 500],
    ['30s', 30_000],
    [' 30 S ', 30_000],
    ['.5s', 500],
    ['4.1m', 246_000],
    ['2 minutes', 120_000],
    ['1h30m', 5_400_000],
    ['7d', 604_800_000],
    ['50us', 0.05],
    ['50µs', 0.05],
    ['３０ｓ', 30_000],
  ])('%j is %d ms', (text, ms) => expect(parseDuration(text)).toBe(ms));

  it('is in the unit of its option if it has none', () => {
    expect(['90', '1m', '500ms'].map((text) => parseDuration(text, 's'))).toEqual([90, 60, 0.5]);
  });

  it.each(['', 's', '-1s', '1,5s', '1m30', '1 month', '1e3', '0x10', '1.2.3s'])('is not %j', (text) =>
    expect(parseDuration(text)).toBeUndefined(),
  );

  it('is written in its largest whole unit', () => {
    expect([0, 1_500, 90_000, 3_600_000].map((ms) => formatDuration(ms))).toEqual([
      '0ms',
      '1500ms',
      '90s',
      '1h',
    ]);
  });
});
