import { expect, test } from '@jest/globals';
import { findSlowdown } from './slowdown.js';

/** A shop that a command has replaced at second 0, with ten orders a second. They took 20 ms before. */
function judgeAt(second, latencyMsOf, isNew = true) {
  const requests = Array.from({ length: 10 * (second + 3) }, (_, index) => {
    const doneMs = 100 * (index - 29);
    return { kind: 0, outcome: 'success', doneMs, dueMs: doneMs - (doneMs > 0 ? latencyMsOf(index) : 20) };
  });
  return findSlowdown({
    nowMs: second * 1_000,
    command: { fromMs: 0, toMs: 0 },
    load: { plan: { kinds: [{ name: 'order' }] }, requests },
    versions: [{ service: 'monolith', isNew, isCanary: false }],
  });
}

test('a release without a former version beside it is compared with the time before the command', () => {
  expect(judgeAt(5, () => 520)).toEqual({ version: undefined, ms: 520, formerMs: 20, isLasting: false });
  expect(judgeAt(20, () => 520)).toMatchObject({ isLasting: true });
});

test('a busy machine that delays most requests, but not all, is no slowdown', () => {
  expect(judgeAt(20, (index) => (index % 5 === 0 ? 60 : 1_500))).toBeUndefined();
});

test('a command without a new version is not judged by its latency', () => {
  expect(judgeAt(20, () => 520, false)).toBeUndefined();
});
