import {
  hashOfNobody,
  refuseIfHashWouldBeLate,
  verifyPassword,
  type PasswordCost,
} from '#service-kit/auth/passwords.js';
import type { Principal } from '#service-kit/auth/tokens.js';
import type { Accounts } from './accounts.js';
import type { Guess, GuessLimits } from './guess-limits.js';

export type LogInResult =
  | { result: 'logged-in'; principal: Principal }
  | { result: 'wrong-credentials' }
  /** Says nothing about the password. */
  | { result: 'too-many-log-ins'; retryAfterMs: number };

/** Returns the owner's account if the password is correct, and the caller may still guess. */
export async function logIn(
  { accounts, limit }: { accounts: Accounts; limit: GuessLimits },
  guess: Guess,
  passwordCost: PasswordCost,
  callerLeft?: AbortSignal,
): Promise<LogInResult> {
  const account = await accounts.byOwner(guess.owner);
  const isKnownAddress = account?.knownAddresses.includes(guess.addressHash) === true;
  const budget = limit.admit(guess, isKnownAddress);
  if ('retryAfterMs' in budget) return { result: 'too-many-log-ins', retryAfterMs: budget.retryAfterMs };
  const purpose = isKnownAddress || guess.proof !== undefined ? 'known-caller' : 'unknown-caller';
  const giveUp = refuseIfHashWouldBeLate(purpose, callerLeft);
  // For an unknown owner, the response takes as long as for a wrong password.
  const stored = account?.passwordHash ?? hashOfNobody(passwordCost);
  const right = await verifyPassword(guess.password, stored, giveUp, purpose);
  // Guesses that were sent together have all passed the first check.
  const current = budget.waitMs() === 0 ? budget : limit.admit(guess, isKnownAddress);
  if ('retryAfterMs' in current) return { result: 'too-many-log-ins', retryAfterMs: current.retryAfterMs };
  if (!right || account === undefined) {
    current.countFailure();
    return { result: 'wrong-credentials' };
  }
  if (!isKnownAddress) accounts.rememberAddress(account.id, guess.addressHash);
  return { result: 'logged-in', principal: { accountId: account.id, owner: account.owner } };
}
