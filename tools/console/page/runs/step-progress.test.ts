import { expect, test } from '@jest/globals';
import type { RunEvent } from '#contract/console/runs.js';
import { followSteps } from './step-progress.js';

const codes = ['open', 'cut', 'kill', 'check'];

function statesAfter(...seen: string[]): string {
  const events = seen.map((code): RunEvent => ({ atMs: 0, kind: code === 'end' ? 'verdict' : 'step', code }));
  return followSteps(codes, events)
    .map(({ state }) => state)
    .join(' ');
}

test('steps light up in turn, and the steps of an act begin anew with the next one', () => {
  expect(statesAfter('start')).toBe('ahead ahead ahead ahead');
  expect(statesAfter('open', 'cut')).toBe('done current ahead ahead');
  expect(statesAfter('open', 'cut', 'kill', 'check', 'cut')).toBe('done current ahead ahead');
  expect(statesAfter('open', 'cut', 'kill', 'check', 'end')).toBe('done done done done');
});

test('a step that was left out stays ahead', () => {
  expect(statesAfter('open', 'check')).toBe('done ahead ahead current');
});
