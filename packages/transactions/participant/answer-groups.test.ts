import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { batching } from '#service-kit/config/batching.js';
import { systemClock } from '../runtime/clock.js';
import { AnswerGroups } from './answer-groups.js';

describe('the answers to messages', () => {
  let answered: string[];
  let finishers: Map<string, () => void>;
  let groups: AnswerGroups;

  const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);
  /** Delivers one message for each letter of `names`, all at once. The work of a message named `x` fails. */
  const arrive = (names: string) => {
    for (const name of names) {
      const work = () =>
        new Promise<string>((resolve, reject) =>
          finishers.set(name, () => (name === 'x' ? reject(new Error('failed')) : resolve(name))),
        );
      groups.run(work).then(
        (answer) => answered.push(answer),
        (error: Error) => answered.push(error.message),
      );
    }
    return pass(0);
  };
  const finish = async (names: string) => {
    for (const name of names) finishers.get(name)?.();
    await pass(0);
    return answered.toSorted().join(' ');
  };

  beforeEach(() => {
    jest.useFakeTimers();
    answered = [];
    finishers = new Map();
    groups = new AnswerGroups(systemClock);
  });
  afterEach(() => {
    jest.useRealTimers();
    batching.isEnabled = true;
  });

  it('wait for the messages that have arrived with them, also after an error, and for no others', async () => {
    await arrive('axb');
    await arrive('c');
    expect(await finish('ax')).toBe('');
    expect(await finish('c')).toBe('c');
    expect(await finish('b')).toBe('a b c failed');
  });

  it('wait only once for messages that are blocked', async () => {
    await arrive('abc');
    expect(await finish('a')).toBe('');
    await pass(10);
    expect(answered).toEqual(['a']);
    expect(await finish('b')).toBe('a b');
  });

  it('leave in parts if a large group makes steady progress', async () => {
    await arrive('abcdefghijklmnopq');
    for (const name of 'abcdefghijklm') {
      expect(await finish(name)).toBe('');
      await pass(8);
    }
    await finish('no');
    expect(answered.toSorted().join('')).toBe('abcdefghijklmn');
  });

  it('do not wait without batching', async () => {
    batching.isEnabled = false;
    await arrive('ab');
    expect(await finish('a')).toBe('a');
  });
});
