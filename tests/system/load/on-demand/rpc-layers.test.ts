import { afterEach, expect, test } from '@jest/globals';
import { runOverload, runReplies } from '#labs/rpc/run-layers.js';

const undos: Array<() => void | Promise<void>> = [];
const host = { defer: (undo: () => void | Promise<void>) => void undos.push(undo) };

afterEach(async () => {
  for (const undo of undos.splice(0)) await undo();
});

test('two callers get each other’s replies without frames and ids, and their own with both', async () => {
  const [text, ids] = await Promise.all([runReplies(host, 'text', 2, 100), runReplies(host, 'ids', 2, 100)]);
  expect(text.correct).toBeLessThan(50);
  expect(ids).toMatchObject({ correct: 100, wrong: 0, unanswered: 0 });
});

test('a server that is stopped under load never contradicts its answers', async () => {
  const outcomes = await runOverload(host, 'not-begun', 1, 500);
  expect(outcomes).toMatchObject({ falseFailures: 0, falseSuccesses: 0 });
  expect(outcomes.success).toBeGreaterThan(0);
  expect(outcomes.notBegun).toBeGreaterThan(0);
});
