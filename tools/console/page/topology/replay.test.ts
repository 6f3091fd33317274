import { describe, expect, test } from '@jest/globals';
import { stories } from '#protocols/trace/stories-for-test.js';
import { planReplay } from './replay.js';

describe.each(Object.keys(stories))('the replay of %s', (name) => {
  const { steps, lengthMs } = planReplay(stories[name]?.().events ?? []);

  test('keeps the order of all steps', () => {
    expect(steps.length).toBeGreaterThan(0);
    const starts = steps.map(({ startMs }) => startMs);
    expect(starts).toEqual(starts.toSorted((one, other) => one - other));
  });

  test('lets no process respond to a message before its arrival', () => {
    for (const [index, { to, endMs }] of steps.entries())
      for (const later of steps.slice(index + 1))
        if (later.from === to) expect(later.startMs).toBeGreaterThanOrEqual(endMs);
  });

  test('is short enough to watch', () => expect(lengthMs).toBeLessThan(60_000));
});
