import { hashOfNobody, refuseIfHashWouldBeLate, verifyPassword } from '#service-kit/auth/passwords.js';
import type { PasswordCost } from '#service-kit/config/process-config.js';
import type { Principal } from '#service-kit/auth/tokens.js';
import type { Accounts } from './accounts.js';

/** Returns the owner's account if the password is correct. */
export async function logIn(
  accounts: Accounts,
  { owner, password }: { owner: string; password: string },
  passwordCost: PasswordCost,
  callerLeft?: AbortSignal,
): Promise<Principal | 'wrong-credentials'> {
  const giveUp = refuseIfHashWouldBeLate(callerLeft);
  const account = await accounts.byOwner(owner);
  // For an unknown owner, the response takes as long as for a wrong password.
  const stored = account?.passwordHash ?? hashOfNobody(passwordCost);
  const right = await verifyPassword(password, stored, giveUp);
  return right && account !== undefined
    ? { accountId: account.id, owner: account.owner }
    : 'wrong-credentials';
}
