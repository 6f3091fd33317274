import { expect, it } from '@jest/globals';
import { hashPassword } from '#service-kit/auth/passwords.js';
import { DeviceProofs } from './device-proofs.js';
import { GuessLimits } from './guess-limits.js';
import { logIn } from './log-in.js';

const passwordHash = await hashPassword('right', 'low');

function newLogInForTest() {
  const clock = { nowMs: 0 };
  const accounts = {
    byOwner: async (owner) => (owner === 'nobody' ? undefined : { id: owner, owner, passwordHash }),
  };
  const parts = { accounts, limit: new GuessLimits(() => clock.nowMs) };
  const attempt = (owner, password, address = '10.0.0.1', device?: string) =>
    logIn(parts, { owner, password, address, device }, 'low');
  const fail = async (owner, count) => {
    const results = [];
    for (let index = 0; index < count; index += 1) results.push((await attempt(owner, 'wrong')).result);
    return results;
  };
  return { clock, attempt, fail };
}

it.each(['alice', 'nobody'])(
  'checks ten wrong passwords of %s, and then none for a minute',
  async (owner) => {
    const { clock, attempt, fail } = newLogInForTest();
    expect(await fail(owner, 10)).toEqual(Array(10).fill('wrong-credentials'));
    clock.nowMs = 45_000;
    expect(await attempt(owner, 'right')).toEqual({ result: 'too-many-log-ins', retryAfterMs: 15_000 });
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
    (await Promise.all(Array.from({ length: 4 }, () => attempt(owner, password)))).map(
      ({ result }) => result,
    );
  await fail('alice', 9);
  expect(await together('alice', 'right')).toEqual(Array(4).fill('logged-in'));
  expect((await together('alice', 'wrong')).filter((result) => result === 'wrong-credentials')).toHaveLength(
    1,
  );
});

it('checks twelve guesses from changing addresses, and still admits a known address and a known device', async () => {
  const { attempt } = newLogInForTest();
  await attempt('alice', 'right', '10.9.9.9');
  const results = [];
  for (let index = 0; index < 30; index += 1)
    results.push((await attempt('alice', 'wrong', `10.1.0.${index}`)).result);
  expect(results.filter((result) => result === 'wrong-credentials')).toHaveLength(12);
  expect((await attempt('alice', 'right', '10.9.9.9')).result).toBe('logged-in');
  expect((await attempt('alice', 'right', '10.1.0.1', 'a device')).result).toBe('logged-in');
});

it('admits a known device although a stranger claims the address of the customer', async () => {
  const { attempt, fail } = newLogInForTest();
  await attempt('alice', 'right');
  await fail('alice', 10);
  expect((await attempt('alice', 'right', '10.0.0.1', 'a device')).result).toBe('logged-in');
});

it('accepts the proof of a device at each instance, but only for its owner', () => {
  const proof = new DeviceProofs('key').issue('alice');
  expect(new DeviceProofs('key').isValid('alice', proof)).toBe(true);
  expect(new DeviceProofs('key').isValid('bob', proof)).toBe(false);
  expect(new DeviceProofs('key').isValid('alice', `${proof}.1`)).toBe(false);
  expect(new DeviceProofs('other key').isValid('alice', proof)).toBe(false);
});
