import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { TimelyQueue } from './timely-queue.js';

describe('a timely queue', () => {
  let queue: TimelyQueue;
  let begun: number;
  beforeEach(() => {
    jest.useFakeTimers();
    queue = new TimelyQueue({ maxRunning: 2, targetMs: 2_500, deadlineMs: 3_500, assumedMs: 300 });
    begun = 0;
  });
  afterEach(() => void jest.useRealTimers());

  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

  async function ask(
    workMs: number,
    callerLeft?: AbortSignal,
  ): Promise<{ isServed: boolean; afterMs: number }> {
    const askedAtMs = performance.now();
    const work = (): Promise<void> => {
      begun += 1;
      return sleep(workMs);
    };
    const isServed = await queue.run(work, callerLeft).then(
      () => true,
      () => false,
    );
    return { isServed, afterMs: performance.now() - askedAtMs };
  }

  async function finish<T>(pending: Promise<T>[]): Promise<T[]> {
    await jest.runAllTimersAsync();
    return Promise.all(pending);
  }

  it.each([100, 500])('serves 100 retrying callers in the time of their work of %i ms', async (workMs) => {
    await finish([ask(workMs)]);
    const startMs = performance.now();
    const insist = async (): Promise<number> => {
      for (;;) {
        const { isServed, afterMs } = await ask(workMs);
        if (afterMs > (isServed ? 2_500 : 0)) throw new Error(`answered after ${afterMs} ms`);
        if (isServed) return performance.now() - startMs;
        await sleep(1_000);
      }
    };
    const endsMs = await finish(Array.from({ length: 100 }, insist));
    expect(begun).toBe(101);
    expect(Math.max(...endsMs)).toBe(50 * workMs);
  });

  it('rejects waiting work in time when the machine slows down', async () => {
    const answers = await finish(Array.from({ length: 16 }, () => ask(2_000)));
    expect(answers.filter(({ isServed }) => isServed)).toHaveLength(4);
    expect(Math.max(...answers.map(({ afterMs }) => afterMs))).toBe(4_000);
  });

  it('counts the time before the queue towards the deadline', async () => {
    const signals = Array.from({ length: 16 }, () => queue.admit());
    await jest.advanceTimersByTimeAsync(3_000);
    const answers = await finish(signals.map((signal) => ask(300, signal)));
    expect(answers.filter(({ isServed }) => isServed)).toHaveLength(4);
    expect(Math.max(...answers.map(({ afterMs }) => afterMs))).toBe(600);
  });

  it('runs work that is slower than the target one at a time', async () => {
    await finish([ask(9_000)]);
    const answers = await finish([ask(9_000), ask(9_000), ask(9_000)]);
    expect(answers.map(({ isServed }) => isServed)).toEqual([true, false, false]);
  });

  it('begins no work for a caller who has left, and gives its place to another', async () => {
    const caller = new AbortController();
    const left = Array.from({ length: 16 }, () => ask(300, caller.signal));
    caller.abort();
    await jest.advanceTimersByTimeAsync(0);
    const [late, other] = await finish([ask(300, caller.signal), ask(300), ...left]);
    expect([late.isServed, other.isServed, begun]).toEqual([false, true, 3]);
  });
});
