import { expect, test } from '@jest/globals';
import { EarlyOverload } from './early-overload.js';

const shed = { outcome: 'failure', status: 503, code: 'overloaded' };
const steps = [{ atMs: 5_000 }, { atMs: 2_000 }];

test.each([
  ['shed requests', steps, 20, shed, [1]],
  ['slow responses', steps, 20, { doneMs: 900 }, [1]],
  ['a few shed requests', steps, 9, shed, []],
  ['sold-out products', steps, 20, { outcome: 'failure', status: 409, code: 'out-of-stock' }, []],
  ['requests that the first step has hit', steps, 20, { ...shed, dueMs: 1_900, doneMs: 4_000 }, []],
  ['shed requests without a timeline', [], 20, shed, []],
])('an overload is reported at once, and at most once: %s', (_, timeline, count, result, expected) => {
  const prompt = { dueMs: 0, doneMs: 5, outcome: 'success', status: 200 };
  const requests = Array.from({ length: 100 }, (_, index) => ({ ...prompt, ...(index < count && result) }));
  const reportedAt = [];
  let batch = 0;
  const overload = new EarlyOverload(timeline, () => reportedAt.push(batch));
  while (++batch <= 3) overload.add(requests);
  expect(reportedAt).toEqual(expected);
});
