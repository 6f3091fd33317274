import { expect, it } from '@jest/globals';
import { hashPassword } from '#service-kit/auth/passwords.js';
import { DeviceProofs } from './device-proofs.js';
import { GuessLimits } from './guess-limits.js';
import { logIn } from './log-in.js';

const passwordHash = await hashPassword('right', 'low');

function newLogInForTest(known = new Map<string, string[]>()) {
  const clock = { nowMs: 0 };
  const accounts = {
    byOwner: async (owner) =>
      owner === 'nobody'
        ? undefined
        : { id: owner, owner, passwordHash, knownAddresses: known.get(owner) ?? [] },
    rememberAddress: (id, hash) => void known.set(id, [hash, ...(known.get(id) ?? [])]),
  };
  const parts = { accounts, limit: new GuessLimits(() => clock.nowMs) };
  const attempt = (owner, password, address = '10.0.0.1', more = {}) =>
    logIn(parts, { owner, password, address, addressHash: address, ...more }, 'low');
  const fail = async (owner, count) => {
    const results = [];
    for (let index = 0; index < count; index += 1)
      results.push((await attempt(owner, `wrong ${index}`)).result);
    return results;
  };
  return { clock, attempt, fail };
}

it.each(['alice', 'nobody'])(
  'checks ten wrong passwords of %s, and then no new password for a minute',
  async (owner) => {
    const { clock, attempt, fail } = newLogInForTest();
    expect(await fail(owner, 10)).toEqual(Array(10).fill('wrong-credentials'));
    clock.nowMs = 45_000;
    expect((await attempt(owner, 'right')).result).toBe('too-many-log-ins');
    expect(await attempt(owner, 'wrong 0')).toEqual({ result: 'too-many-log-ins', retryAfterMs: 15_000 });
  },
);

it('admits the customer at another address, other customers at that address, and everyone after the minute', async () => {
  const { clock, attempt, fail } = newLogInForTest();
  await fail('alice', 10);
  expect((await attempt('alice', 'right', '10.0.0.2')).result).toBe('logged-in');
  expect((await attempt('bob', 'right')).result).toBe('logged-in');
  // Refused attempts do not extend the wait.
  clock.nowMs = 59_000;
  await fail('alice', 10);
  clock.nowMs = 60_000;
  expect((await attempt('alice', 'right')).result).toBe('logged-in');
});

it('answers no more guesses if they arrive together, and does not count right passwords', async () => {
  const { attempt, fail } = newLogInForTest();
  const together = async (owner, password) =>
    (await Promise.all(Array.from({ length: 4 }, (_, index) => attempt(owner, password(index))))).map(
      ({ result }) => result,
    );
  await fail('alice', 9);
  expect(await together('alice', () => 'right')).toEqual(Array(4).fill('logged-in'));
  await fail('alice', 9);
  expect(
    (await together('alice', (index) => `guess ${index}`)).filter((result) => result === 'wrong-credentials'),
  ).toHaveLength(1);
});

it('checks twelve guesses from changing addresses, and still admits a known address and a known device', async () => {
  const { attempt } = newLogInForTest();
  await attempt('alice', 'right', '10.9.9.9');
  const results = [];
  for (let index = 0; index < 30; index += 1)
    results.push((await attempt('alice', `wrong ${index}`, `10.1.0.${index}`)).result);
  expect(results.filter((result) => result === 'wrong-credentials')).toHaveLength(12);
  expect((await attempt('alice', 'right', '10.9.9.9')).result).toBe('logged-in');
  expect((await attempt('alice', 'right', '10.1.0.1', { proof: 'a device' })).result).toBe('logged-in');
});

it('admits a known device although a stranger claims the address of the customer', async () => {
  const { attempt, fail } = newLogInForTest();
  await attempt('alice', 'right');
  await fail('alice', 10);
  expect((await attempt('alice', 'right', '10.0.0.1', { proof: 'a device' })).result).toBe('logged-in');
});

it('admits the customer at another instance, although a stranger claims the address through a proxy', async () => {
  const known = new Map<string, string[]>();
  await newLogInForTest(known).attempt('alice', 'right');
  const { attempt } = newLogInForTest(known);
  for (let index = 0; index < 30; index += 1)
    await attempt('alice', `wrong ${index}`, '10.0.0.1', { addressHash: 'with a proxy' });
  expect((await attempt('alice', 'right')).result).toBe('logged-in');
});

it('admits a customer who repeats the password, although a stranger guesses from the same address', async () => {
  const { attempt, fail } = newLogInForTest();
  await fail('alice', 100);
  await Promise.all(Array.from({ length: 5 }, () => attempt('alice', 'the same guess')));
  expect(await attempt('alice', 'right')).toEqual({ result: 'too-many-log-ins', retryAfterMs: 1 });
  expect((await attempt('alice', 'right')).result).toBe('logged-in');
});

it('checks only three more guesses of a stranger who repeats each guess', async () => {
  const { fail } = newLogInForTest();
  const results = [...(await fail('alice', 50)), ...(await fail('alice', 50)), ...(await fail('alice', 50))];
  expect(results.filter((result) => result === 'wrong-credentials')).toHaveLength(13);
});

it('accepts the proof of a device at each instance, but only for its owner', () => {
  const proof = new DeviceProofs('key').issue('alice');
  expect(new DeviceProofs('key').isValid('alice', proof)).toBe(true);
  expect(new DeviceProofs('key').isValid('bob', proof)).toBe(false);
  expect(new DeviceProofs('key').isValid('alice', `${proof}.1`)).toBe(false);
  expect(new DeviceProofs('other key').isValid('alice', proof)).toBe(false);
});
