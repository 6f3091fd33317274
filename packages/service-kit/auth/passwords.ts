import { randomBytes, scrypt, timingSafeEqual, type ScryptOptions } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Semaphore } from '../overload/semaphore.js';
import { TimelyQueue } from '../overload/timely-queue.js';

export const passwordCosts = ['full', 'low'] as const;
/** CPU time for the hash of a password. */
export type PasswordCost = (typeof passwordCosts)[number];

/**
 * `full` is OWASP's minimum for scrypt with 16 MiB (Password Storage Cheat Sheet). It takes 0.3 s of CPU time. `low` is
 * for tests, which open hundreds of accounts.
 */
const costs = { full: { N: 2 ** 14, r: 8, p: 5 }, low: { N: 2 ** 10, r: 8, p: 1 } } as const;
const keyLength = 32;
const saltLength = 16;

/** Each hash takes 16 MiB and a whole core, which the orders then lack. */
const maxRunning = availableParallelism() >= 4 ? 2 : 1;
const cores = new Semaphore(maxRunning);

/**
 * Each purpose has a queue of its own, and the queues take turns. So a flood of one purpose leaves the others their
 * share. A known caller has once known the password.
 */
export type HashPurpose = 'registration' | 'known-caller' | 'unknown-caller';

// nginx waits at least 4 s.
const newQueue = (): TimelyQueue =>
  new TimelyQueue({ maxRunning, targetMs: 2_500, deadlineMs: 3_500, assumedMs: 300 });
const queues: Readonly<Record<HashPurpose, TimelyQueue>> = {
  registration: newQueue(),
  'known-caller': newQueue(),
  'unknown-caller': newQueue(),
};

/**
 * Rejects a request early if its password hash would finish too late. The deadline for the hash starts with this call.
 * @returns the signal to pass to `hashPassword` or `verifyPassword`
 * @throws Problem `overloaded` if the hash would finish too late
 */
export function refuseIfHashWouldBeLate(purpose: HashPurpose, callerLeft?: AbortSignal): AbortSignal {
  return queues[purpose].admit(callerLeft);
}

/**
 * Hashes a password with scrypt (RFC 7914), in the form `scrypt$N$r$p$salt$hash` (base64url).
 * @throws Problem `overloaded` if the hash would be late, or the caller has left before it began
 */
export async function hashPassword(
  password: string,
  costName: PasswordCost = 'full',
  callerLeft?: AbortSignal,
): Promise<string> {
  const salt = randomBytes(saltLength);
  return format(costName, salt, await derive(password, salt, costs[costName], 'registration', callerLeft));
}

/** A hash that no password matches. Its verification takes as long as that of a real one. */
export function hashOfNobody(costName: PasswordCost): string {
  return format(costName, randomBytes(saltLength), randomBytes(keyLength));
}

function format(costName: PasswordCost, salt: Buffer, hash: Buffer): string {
  const { N, r, p } = costs[costName];
  return ['scrypt', N, r, p, salt.toString('base64url'), hash.toString('base64url')].join('$');
}

/** True if `stored` is a hash of `password`. The duration does not depend on the result. */
export async function verifyPassword(
  password: string,
  stored: string,
  callerLeft?: AbortSignal,
  purpose: HashPurpose = 'unknown-caller',
): Promise<boolean> {
  const [scheme, N, r, p, salt = '', hash = ''] = stored.split('$');
  if (scheme !== 'scrypt') return false;
  const expected = Buffer.from(hash, 'base64url');
  const options = { N: Number(N), r: Number(r), p: Number(p) };
  const actual = await derive(password, Buffer.from(salt, 'base64url'), options, purpose, callerLeft);
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}

function derive(
  password: string,
  salt: Buffer,
  options: ScryptOptions,
  purpose: HashPurpose,
  callerLeft?: AbortSignal,
): Promise<Buffer> {
  const hash = (): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      scrypt(password.normalize('NFC'), salt, keyLength, options, (error, key) =>
        error === null ? resolve(key) : reject(error),
      );
    });
  return queues[purpose].run(() => cores.use(hash), callerLeft);
}
