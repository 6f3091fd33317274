import type { Branch as WireBranch } from '#generated/tristate/transaction/v1/transaction.js';
import type { Branch } from './branch.js';

/**
 * Version 0.1 has three fixed actions, and names no participant in its messages and log records. Its processes run beside
 * newer ones during a rolling upgrade. So these actions are still read and written in its form.
 */
const participantOf: ReadonlyMap<string, string> = new Map([
  ['reserveStock', 'inventory'],
  ['debitAccount', 'account'],
  ['confirmOrder', 'order'],
]);

/** Every version of the participant has such an action. Version 0.1 does not announce it. */
export function isLegacy({ participant, action }: Branch): boolean {
  return participantOf.get(action) === participant;
}

/** Every version of the order service learns an outcome through this branch, even under the protocol `none`. */
export function endsWithOrder(branches: readonly Branch[]): boolean {
  const last = branches.at(-1);
  return last?.action === 'confirmOrder' && isLegacy(last);
}

export function fromLegacy(action: NonNullable<WireBranch['action']>): Branch {
  const { $case: name } = action;
  const payload = (action as Readonly<Record<string, unknown>>)[name];
  return { participant: participantOf.get(name) ?? '', action: name, payload, routingKey: keyOf(action) };
}

function keyOf(action: NonNullable<WireBranch['action']>): string {
  if (action.$case === 'debitAccount') return action.debitAccount.accountId;
  return action.$case === 'reserveStock' ? (action.reserveStock.items[0]?.sku ?? '') : '';
}
