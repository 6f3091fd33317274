import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { batching } from '#service-kit/config/batching.js';
import { systemClock } from './clock.js';
import { GroupStart } from './group-start.js';

describe('work that starts in groups', () => {
  let started: string;
  let ends: Map<string, () => void>;
  let group: GroupStart;

  const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
  const begin = (names: string): Promise<void> => {
    for (const name of names)
      void group.run(() => {
        started += name;
        return new Promise<void>((end) => ends.set(name, end));
      });
    return pass(0);
  };
  const end = (names: string): Promise<void> => {
    for (const name of names) ends.get(name)?.();
    return pass(0);
  };

  beforeEach(() => {
    jest.useFakeTimers();
    started = '';
    ends = new Map();
    group = new GroupStart(systemClock);
  });
  afterEach(() => {
    jest.useRealTimers();
    batching.isEnabled = true;
  });

  it('never delays a single caller', async () => {
    await begin('a');
    await end('a');
    await begin('b');
    expect(started).toBe('ab');
  });

  it('starts up to three callers at once, whatever is in flight', async () => {
    await begin('ab');
    await begin('c');
    expect(started).toBe('abc');
    await begin('d');
    expect(started).toBe('abc');
  });

  it('delays no caller without batching', async () => {
    batching.isEnabled = false;
    await begin('abcd');
    await begin('ef');
    expect(started).toBe('abcdef');
  });

  it('waits for as much work as is in flight', async () => {
    await begin('abcd');
    await begin('ef');
    await pass(50);
    expect(started).toBe('abcd');
    await end('ac');
    await pass(10);
    expect(started).toBe('abcdef');
  });

  it('keeps a group together whose callers return one by one', async () => {
    await begin('abcd');
    await end('abcd');
    for (const name of 'efg') await begin(name);
    expect(started).toBe('abcd');
    await begin('h');
    expect(started).toBe('abcdefgh');
  });

  it('forgets callers that do not return', async () => {
    await begin('abcd');
    await end('abcd');
    for (const name of 'efgh') {
      await begin(name);
      await pass(5);
      await end(name);
    }
    await begin('i');
    expect(started).toBe('abcdefghi');
  });

  it('waits for work that hangs only shortly after a start', async () => {
    await begin('abcd');
    await begin('e');
    await pass(149);
    expect(started).toBe('abcd');
    await pass(1);
    expect(started).toBe('abcde');
    await pass(150);
    await begin('f');
    expect(started).toBe('abcdef');
  });

  it.each([
    [5, 150],
    [50, 300],
    [200, 400],
  ])('waits, if a write takes %i ms, for %i ms', async (writeMs, waitMs) => {
    group = new GroupStart(systemClock, () => writeMs);
    await begin('abcd');
    await begin('e');
    await pass(waitMs - 1);
    expect(started).toBe('abcd');
    await pass(1);
    expect(started).toBe('abcde');
  });

  it('delays no light load on a slow database', async () => {
    group = new GroupStart(systemClock, () => 200);
    for (const name of 'abc') await begin(name);
    expect(started).toBe('abc');
  });

  it('stops waiting for work that hangs', async () => {
    await begin('abcd');
    await pass(500);
    for (const name of 'efg') {
      await begin(name);
      await pass(10);
      await end(name);
    }
    expect(started).toBe('abcdefg');
  });

  it('counts failed work as ended', async () => {
    const failed = Promise.all(
      Array.from({ length: 4 }, () => group.run(() => Promise.reject(new Error('failed')))),
    );
    await Promise.all([expect(failed).rejects.toThrow('failed'), pass(0)]);
    await begin('a');
    await pass(10);
    expect(started).toBe('a');
  });
});
