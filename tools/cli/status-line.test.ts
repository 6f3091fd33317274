import { afterEach, expect, jest, test } from '@jest/globals';
import { tellIfSlow } from './status-line.js';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

test.each([
  [999, []],
  [1_001, ['… waiting\n']],
])('work of %d ms prints %j', async (workMs, lines) => {
  jest.useFakeTimers();
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const result = tellIfSlow(new Promise((resolve) => setTimeout(resolve, workMs, 'done')), 1_000, 'waiting');
  await jest.advanceTimersByTimeAsync(2_000);
  expect(await result).toBe('done');
  expect(write.mock.calls.map(([text]) => text)).toEqual(lines);
});
