import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { hashOfNobody, hashPassword, verifyPassword } from './passwords.js';

/** A password hash is slow by design, and slower on a busy machine. */
jest.setTimeout(60_000);
// The queues reject a hash that would be late. With a stopped clock, the speed of the machine decides no test.
beforeAll(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }));
afterAll(() => void jest.useRealTimers());

describe('passwords', () => {
  it('are verified against their hash', async () => {
    const stored = await hashPassword('correct horse battery staple');
    expect(await verifyPassword('correct horse battery staple', stored)).toBe(true);
    expect(await verifyPassword('correct horse battery stapl', stored)).toBe(false);
    expect(await verifyPassword('', stored)).toBe(false);
  });

  it('are stored as a scrypt hash with its cost and its own salt', async () => {
    const [one, other] = await Promise.all([hashPassword('same password'), hashPassword('same password')]);
    expect(one).toMatch(/^scrypt\$16384\$8\$5\$[\w-]{22}\$[\w-]{43}$/);
    expect(one).not.toBe(other);
    expect(one).not.toContain('same');
  });

  it('match for any Unicode composition of their letters', async () => {
    const stored = await hashPassword('caf\u00e9-caf\u00e9');
    expect(await verifyPassword('cafe\u0301-cafe\u0301', stored)).toBe(true);
  });

  it('of an unknown owner are checked against a hash of the same cost', () => {
    expect(hashOfNobody('full')).toMatch(/^scrypt\$16384\$8\$5\$[\w-]{22}\$[\w-]{43}$/);
  });

  it('are not hashed for a caller who has left', async () => {
    const overloaded = { code: 'overloaded' };
    await expect(hashPassword('a password', 'low', AbortSignal.abort())).rejects.toMatchObject(overloaded);
    await expect(
      verifyPassword('a password', hashOfNobody('low'), AbortSignal.abort()),
    ).rejects.toMatchObject(overloaded);
  });

  it('of known callers are checked although strangers have filled their own queues', async () => {
    const stored = await hashPassword('a password', 'low');
    const left = new AbortController();
    const flood = Promise.allSettled(
      Array.from({ length: 1_100 }).flatMap(() => [
        verifyPassword('a guess', stored, left.signal),
        hashPassword('a new password', 'low', left.signal),
      ]),
    );
    expect(await verifyPassword('a password', stored, undefined, 'known-caller')).toBe(true);
    left.abort();
    expect((await flood).at(-1)).toMatchObject({ reason: { code: 'overloaded' } });
  });

  it.each(['', 'plain', 'md5$1$1$1$AAAA$BBBB', 'scrypt$16384$8$5$AAAA$', 'scrypt$16384$8$5$$AAAA'])(
    'are rejected if the stored hash is %j',
    async (stored) => {
      expect(await verifyPassword('password', stored)).toBe(false);
    },
  );
});
