import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { batching } from '#service-kit/config/batching.js';
import { inHalves, BatchQueue, type BatchQueueOptions } from './batch-queue.js';

interface Batch {
  readonly items: readonly string[];
  readonly end: () => void;
  readonly fail: (error: Error) => void;
}

/** Creates a queue that records each batch it starts. A batch keeps running until the test finishes it. */
function newQueueForTest(options: Partial<BatchQueueOptions> = {}): {
  queue: BatchQueue<string, string>;
  batches: Batch[];
  started: (count: number) => Promise<Batch[]>;
} {
  const batches: Batch[] = [];
  const work = (items: readonly string[]): Promise<readonly string[]> =>
    new Promise((resolve, reject) => {
      const end = (): void => resolve(items.map((item) => item.toUpperCase()));
      batches.push({ items, end, fail: reject });
    });
  const queue = new BatchQueue(work, { maxItems: 4, maxConcurrent: 2, divide: () => undefined, ...options });
  const started = async (count: number): Promise<Batch[]> => {
    while (batches.length < count) await nextTurn();
    return batches;
  };
  return { queue, batches, started };
}

const itemsOf = (batches: readonly Batch[]): string[] => batches.map(({ items }) => items.join(''));

describe('a queue of batches', () => {
  afterEach(() => void (batching.isEnabled = true));

  it('runs each item alone without batching, up to the maximum at the same time', async () => {
    batching.isEnabled = false;
    const { queue, batches, started } = newQueueForTest();
    const results = ['a', 'b', 'c'].map((item) => queue.add(item));
    expect(itemsOf(batches)).toEqual(['a', 'b']);
    batches[1]?.end();
    expect(await results[1]).toBe('B');
    expect(itemsOf(await started(3))).toEqual(['a', 'b', 'c']);
  });

  it('runs items that arrive together as one batch, and later ones as the next', async () => {
    const { queue, started } = newQueueForTest({ maxConcurrent: 1 });
    const first = ['a', 'b'].map((item) => queue.add(item));
    const [one] = await started(1);
    const next = ['c', 'd', 'e'].map((item) => queue.add(item));
    one?.end();
    expect(await Promise.all(first)).toEqual(['A', 'B']);
    const batches = await started(2);
    batches[1]?.end();
    expect(await Promise.all(next)).toEqual(['C', 'D', 'E']);
    expect(itemsOf(batches)).toEqual(['ab', 'cde']);
  });

  it('limits the items of a batch', async () => {
    const { queue, started } = newQueueForTest();
    for (const item of 'abcdef') void queue.add(item);
    const [first] = await started(1);
    first?.end();
    expect(itemsOf(await started(2))).toEqual(['abcd', 'ef']);
  });

  it('starts the next batch beside one that takes long, up to the maximum', async () => {
    const { queue, batches, started } = newQueueForTest();
    const results = [queue.add('a')];
    await started(1);
    results.push(queue.add('b'));
    await started(2);
    results.push(queue.add('c'));
    batches[1]?.end();
    expect(await results[1]).toBe('B');
    expect(itemsOf(await started(3))).toEqual(['a', 'b', 'c']);
  });

  it('runs a failed batch in halves, so that one item does not reject the others', async () => {
    const alone: string[] = [];
    const work = (items: readonly string[]): Promise<readonly string[]> => {
      if (items.length === 1) alone.push(...items);
      return items.includes('x') ? Promise.reject(new Error('x is wrong')) : Promise.resolve(items);
    };
    let divided = 0;
    const divide = (_: unknown, size: number): number[][] => {
      divided += 1;
      return inHalves(size);
    };
    const options = { maxItems: 8, maxConcurrent: 1, divide };
    const queue = new BatchQueue(work, options);
    const results = await Promise.allSettled([...'abcxefgh'].map((item) => queue.add(item)));
    expect(results.map(({ status }) => status === 'fulfilled')).toEqual([
      ...[true, true, true, false],
      ...[true, true, true, true],
    ]);
    expect({ alone, divided }).toEqual({ alone: ['c', 'x'], divided: 3 });
  });

  it('rejects all items if a failed batch is not divided', async () => {
    const { queue, started } = newQueueForTest();
    const results = Promise.allSettled([queue.add('a'), queue.add('b')]);
    const [batch] = await started(1);
    batch?.fail(new Error('the connection is lost'));
    expect((await results).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    expect(itemsOf(await started(1))).toEqual(['ab']);
  });
});

describe('the wait for a running batch that hangs', () => {
  it.each([
    [[1], 20],
    [[25], 100],
    [[2_000], 200],
    [[2_000, 1], 20],
  ])('follows batches of %j ms, and is %i ms', async (durationsMs, expectedMs) => {
    jest.useFakeTimers();
    try {
      const started: number[] = [];
      const queue = new BatchQueue<number, number>(
        (items) => {
          started.push(...items);
          return new Promise((resolve) => setTimeout(resolve, items[0], items));
        },
        { maxItems: 10, maxConcurrent: 2, divide: () => undefined },
      );
      for (const ms of durationsMs)
        for (let count = 0; count < 30; count++) await Promise.all([queue.add(ms), jest.runAllTimersAsync()]);
      void queue.add(60_000);
      await jest.advanceTimersByTimeAsync(0);
      void queue.add(7);
      await jest.advanceTimersByTimeAsync(expectedMs - 1);
      expect(started.at(-1)).toBe(60_000);
      await jest.advanceTimersByTimeAsync(2);
      expect(started.at(-1)).toBe(7);
    } finally {
      jest.useRealTimers();
    }
  });
});
