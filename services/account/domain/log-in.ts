import { hashOfNobody, refuseIfHashWouldBeLate, verifyPassword } from '#service-kit/auth/passwords.js';
import type { PasswordCost } from '#service-kit/config/process-config.js';
import type { Principal } from '#service-kit/auth/tokens.js';
import type { Accounts } from './accounts.js';
import type { Guesser, GuessLimits } from './guess-limits.js';

export interface LogInRequest extends Guesser {
  readonly password: string;
}

export type LogInResult =
  | { result: 'logged-in'; principal: Principal }
  | { result: 'wrong-credentials' }
  /** Says nothing about the password. */
  | { result: 'too-many-log-ins'; retryAfterMs: number };

/** Returns the owner's account if the password is correct, and the caller may still guess. */
export async function logIn(
  { accounts, limit }: { accounts: Accounts; limit: GuessLimits },
  { password, ...guesser }: LogInRequest,
  passwordCost: PasswordCost,
  callerLeft?: AbortSignal,
): Promise<LogInResult> {
  const findRefusal = (): LogInResult | undefined => {
    const retryAfterMs = limit.waitMs(guesser);
    return retryAfterMs > 0 ? { result: 'too-many-log-ins', retryAfterMs } : undefined;
  };
  const refusedEarly = findRefusal();
  if (refusedEarly) return refusedEarly;
  const giveUp = refuseIfHashWouldBeLate(callerLeft);
  const account = await accounts.byOwner(guesser.owner);
  // For an unknown owner, the response takes as long as for a wrong password.
  const stored = account?.passwordHash ?? hashOfNobody(passwordCost);
  const right = await verifyPassword(password, stored, giveUp);
  // Guesses that were sent together have all passed the first check.
  const refusedLate = findRefusal();
  if (refusedLate) return refusedLate;
  if (right && account !== undefined) {
    limit.noteSuccess(guesser);
    return { result: 'logged-in', principal: { accountId: account.id, owner: account.owner } };
  }
  limit.countFailure(guesser);
  return { result: 'wrong-credentials' };
}
