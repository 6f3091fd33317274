import { requestOfKey } from '#load/wire/request-writer.js';
import type { Observation, Request } from './observation.js';

const confirmedStatus = 201;

export const isConfirmed = ({ status }: Request): boolean => status === confirmedStatus;

/** True if the shop confirmed this order to its customer, but did not list it as confirmed afterwards. */
export const isLost = ({ orders }: Observation, request: Request): boolean =>
  orders !== undefined && isConfirmed(request) && orders.get(request.orderId ?? '') !== 'CONFIRMED';

export function lostOrders(seen: Observation): number | undefined {
  return seen.orders && seen.load.requests.filter((request) => isLost(seen, request)).length;
}

/** Purchases of the measurement for which the shop has confirmed, and so charged, more than one order. */
export function doubleCharges(
  { chargedKeys }: Observation,
  requests: readonly Request[],
): number | undefined {
  if (chargedKeys === undefined) return undefined;
  const firstNumber = requests[0]?.number ?? 0;
  const [charged, chargedAgain] = [new Set<string>(), new Set<string>()];
  for (const { id, number } of chargedKeys.map(requestOfKey))
    if (number >= firstNumber) (charged.has(id) ? chargedAgain : charged).add(id);
  return chargedAgain.size;
}
