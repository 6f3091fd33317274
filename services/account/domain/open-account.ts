import { v7 as uuidv7 } from 'uuid';
import { hashPassword, refuseIfHashWouldBeLate, type PasswordCost } from '#service-kit/auth/passwords.js';
import type { Accounts } from './accounts.js';

export interface OpenAccountRequest {
  readonly owner: string;
  readonly password: string;
  readonly openingBalanceMinor: number;
}

export type OpenAccountResult =
  | { result: 'opened'; account: { id: string; owner: string; balanceMinor: number } }
  | { result: 'owner-taken' };

/** Opens an account with its opening balance. An owner has only one account. */
export async function openAccount(
  accounts: Accounts,
  request: OpenAccountRequest,
  passwordCost: PasswordCost,
  callerLeft?: AbortSignal,
): Promise<OpenAccountResult> {
  const { owner, password, openingBalanceMinor } = request;
  const giveUp = refuseIfHashWouldBeLate('registration', callerLeft);
  // Checked before the slow hash. For concurrent requests, the insert decides.
  if ((await accounts.byOwner(owner)) !== undefined) return { result: 'owner-taken' };
  const id = uuidv7();
  const added = await accounts.add({
    id,
    owner,
    openingBalanceMinor,
    passwordHash: await hashPassword(password, passwordCost, giveUp),
  });
  if (added === 'owner-taken') return { result: 'owner-taken' };
  return { result: 'opened', account: { id, owner, balanceMinor: openingBalanceMinor } };
}
