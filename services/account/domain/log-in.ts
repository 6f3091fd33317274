import type { AttemptLimit } from '#service-kit/auth/attempt-limit.js';
import { hashOfNobody, refuseIfHashWouldBeLate, verifyPassword } from '#service-kit/auth/passwords.js';
import type { PasswordCost } from '#service-kit/config/process-config.js';
import type { Principal } from '#service-kit/auth/tokens.js';
import type { Accounts } from './accounts.js';

export interface LogInRequest {
  readonly owner: string;
  readonly password: string;
  /** The client's IP address. */
  readonly address: string;
}

export type LogInResult =
  | { result: 'logged-in'; principal: Principal }
  | { result: 'wrong-credentials' }
  /** Says nothing about the password. */
  | { result: 'too-many-log-ins'; retryAfterMs: number };

/**
 * Returns the owner's account if the password is correct. Failures count for each pair of owner and address: customers
 * behind one address do not affect each other, and a stranger elsewhere cannot lock a customer out.
 */
export async function logIn(
  { accounts, limit }: { accounts: Accounts; limit: AttemptLimit },
  { owner, password, address }: LogInRequest,
  passwordCost: PasswordCost,
  callerLeft?: AbortSignal,
): Promise<LogInResult> {
  const key = `${address} ${owner}`;
  const findRefusal = (): LogInResult | undefined => {
    const retryAfterMs = limit.waitMs(key);
    return retryAfterMs > 0 ? { result: 'too-many-log-ins', retryAfterMs } : undefined;
  };
  const refusedEarly = findRefusal();
  if (refusedEarly) return refusedEarly;
  const giveUp = refuseIfHashWouldBeLate(callerLeft);
  const account = await accounts.byOwner(owner);
  // For an unknown owner, the response takes as long as for a wrong password.
  const stored = account?.passwordHash ?? hashOfNobody(passwordCost);
  const right = await verifyPassword(password, stored, giveUp);
  // Guesses that were sent together have all passed the first check.
  const refusedLate = findRefusal();
  if (refusedLate) return refusedLate;
  if (right && account !== undefined)
    return { result: 'logged-in', principal: { accountId: account.id, owner: account.owner } };
  limit.countFailure(key);
  return { result: 'wrong-credentials' };
}
