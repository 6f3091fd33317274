import { randomBytes, scrypt, timingSafeEqual, type ScryptOptions } from 'node:crypto';
import type { PasswordCost } from '../config/process-config.js';
import { TimelyQueue } from '../overload/timely-queue.js';

/**
 * `full` is OWASP's minimum for scrypt with 16 MiB (Password Storage Cheat Sheet). It takes 0.3 s of CPU time. `low` is
 * for tests, which open hundreds of accounts.
 */
const costs = { full: { N: 2 ** 14, r: 8, p: 5 }, low: { N: 2 ** 10, r: 8, p: 1 } } as const;
const keyLength = 32;
const saltLength = 16;

// Each hash uses 16 MiB and most of a core, so more at a time would starve other requests. nginx waits at least 4 s.
const queue = new TimelyQueue({ maxRunning: 2, targetMs: 2_500, deadlineMs: 3_500, assumedMs: 300 });

/**
 * Rejects a request early if its password hash would finish too late. Call it before any other work of the request.
 * The deadline for the hash starts with this call.
 * @returns the signal to pass to `hashPassword` or `verifyPassword`
 * @throws Problem `overloaded` if the hash would finish too late
 */
export function refuseIfHashWouldBeLate(callerLeft?: AbortSignal): AbortSignal {
  return queue.admit(callerLeft);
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
  return format(costName, salt, await derive(password, salt, costs[costName], callerLeft));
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
): Promise<boolean> {
  const [scheme, N, r, p, salt = '', hash = ''] = stored.split('$');
  if (scheme !== 'scrypt') return false;
  const expected = Buffer.from(hash, 'base64url');
  const options = { N: Number(N), r: Number(r), p: Number(p) };
  const actual = await derive(password, Buffer.from(salt, 'base64url'), options, callerLeft);
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}

function derive(
  password: string,
  salt: Buffer,
  options: ScryptOptions,
  callerLeft?: AbortSignal,
): Promise<Buffer> {
  return queue.run(
    () =>
      new Promise((resolve, reject) => {
        scrypt(password.normalize('NFC'), salt, keyLength, options, (error, key) =>
          error === null ? resolve(key) : reject(error),
        );
      }),
    callerLeft,
  );
}
