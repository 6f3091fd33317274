import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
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
  afterEach(() => void jest.useRealTimers());

  it('never delays a single caller', async () => {
    await begin('a');
    await end('a');
    await begin('b');
    expect(started).toBe('ab');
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
    await begin('abc');
    await end('abc');
    await begin('d');
    await begin('e');
    expect(started).toBe('abc');
    await begin('f');
    expect(started).toBe('abcdef');
  });

  it('forgets callers that do not return', async () => {
    await begin('abc');
    await end('abc');
    for (const name of 'defg') {
      await begin(name);
      await pass(3);
      await end(name);
    }
    await begin('h');
    expect(started).toBe('abcdefgh');
  });

  it('waits for work that hangs only shortly after a start', async () => {
    await begin('ab');
    await begin('c');
    await pass(150);
    expect(started).toBe('abc');
    await pass(150);
    await begin('d');
    expect(started).toBe('abcd');
  });

  it('stops waiting for work that hangs', async () => {
    await begin('abc');
    await pass(500);
    for (const name of 'def') {
      await begin(name);
      await pass(10);
      await end(name);
    }
    expect(started).toBe('abcdef');
  });

  it('counts failed work as ended', async () => {
    const failed = group.run(() => Promise.reject(new Error('failed')));
    await Promise.all([expect(failed).rejects.toThrow('failed'), pass(0)]);
    await begin('a');
    await end('a');
    await begin('b');
    expect(started).toBe('ab');
  });
});
