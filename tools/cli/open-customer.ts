import { CustomerSession, maxResumedAgeMs } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import { findName } from '#input/names.js';
import { keepToken, readKeptToken, readUsers } from '#launcher/state/users.js';
import type { FoundShop } from './find-shop.js';

const defaultOwner = 'alice';

/**
 * Logs a customer in: a seeded user of a shop on this machine, or a new customer of any other shop, whose passwords are
 * unknown here.
 *
 * @param owner alice if undefined
 */
export async function openCustomer(
  { frontDoor, launched, url }: FoundShop,
  owner: string | undefined,
  timeoutMs: number,
): Promise<CustomerSession> {
  if (launched === undefined) {
    if (owner === undefined) return CustomerSession.open(frontDoor, { timeoutMs, setUpTimeoutMs: timeoutMs });
    throw new Failure(
      `--user needs a shop on this machine: the password of ${owner} at ${url} is unknown. Without --user, a new ` +
        'customer places the orders.',
    );
  }
  const users = readUsers(launched.state);
  if (users.length === 0)
    throw new Failure(
      'The shop has no users until its first start is complete. Try again when it is running.',
    );
  const owners = users.map((candidate) => candidate.owner);
  const name = findName(owner ?? defaultOwner, owners);
  const user = users.find((candidate) => candidate.owner === name);
  if (user === undefined) {
    throw new Failure(
      `The seeded user ${owner ?? defaultOwner} does not exist. The users are ${owners.join(', ')}.`,
    );
  }
  const session = new CustomerSession(frontDoor, user, { timeoutMs });
  const kept = readKeptToken(launched.state, user.owner, maxResumedAgeMs);
  // A damaged token counts as missing.
  if (kept !== undefined && (await session.resume(kept).catch(() => false))) return session;
  const token = await session.bearerToken().catch((cause: unknown) => {
    // The launcher stores the passwords before it opens the accounts.
    if (launched.run.phase !== 'starting') throw cause;
    throw new Failure('The shop is still starting. Try again when it is running.', { cause });
  });
  keepToken(launched.state, user.owner, token);
  return session;
}
