import { afterEach, expect, it, jest } from '@jest/globals';
import { DiskQueue } from './disk-queue.js';

afterEach(() => void jest.useRealTimers());

// tests/npm-test/scenarios/raft/hung-disk.txt shows that a Raft leader hands over its leadership as soon as the queue reports a
// hanging write.
it('reports a hanging write after one election timeout, and stops reporting when the write ends', async () => {
  jest.useFakeTimers();
  const events: string[] = [];
  let finishWrite = (): void => undefined;
  const log = { write: () => new Promise<void>((resolve) => (finishWrite = resolve)) };
  const queue = new DiskQueue(log, undefined, undefined, 300, {
    stalled: () => events.push('stalled'),
    persisted: () => events.push('persisted'),
    measured: () => undefined,
  });
  queue.add({ type: 'record', record: { term: 1 }, last: { index: 1, term: 1 } });
  await jest.advanceTimersByTimeAsync(299);
  expect(events).toEqual([]);
  await jest.advanceTimersByTimeAsync(1);
  expect(events).toEqual(['stalled']);
  finishWrite();
  await jest.advanceTimersByTimeAsync(1_000);
  expect(events).toEqual(['stalled', 'persisted']);
});
