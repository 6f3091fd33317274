import { setTimeout as delay } from 'node:timers/promises';
import { invariant } from '#protocols/assert.js';

import type { PlacedOrder, CustomerSession } from '#client/customer-session.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { parseFault, type WrittenFault } from '../shared/traced-order/fault-syntax.js';
import { untilPieceIsHeld } from './last-piece.js';
import { traceOrder, type OrderParts, type TracedOrder } from '../shared/traced-order/trace-order.js';
import type { Act, Scenario } from './commit-scenarios.js';

export interface PerformedAct extends TracedOrder {
  readonly act: Act;
  /** The other customer's order; undefined without a second customer. */
  readonly rival: PlacedOrder | undefined;
}

/** Places an order under the faults of an act, and meanwhile an order of another customer for the same product. */
export async function performAct(
  parts: OrderParts & { readonly rival: CustomerSession; readonly shop: FrontDoorClient },
  { rivalAfterMs, isLastPiece }: Scenario,
  act: Act,
  sku: string,
): Promise<PerformedAct> {
  const order = { items: [{ sku, quantity: 1 }], protocol: act.protocol };
  let rival: PlacedOrder | undefined;
  const meanwhile = async (correlationId: string): Promise<void> => {
    if (rivalAfterMs === undefined && !isLastPiece) return;
    await (isLastPiece
      ? untilPieceIsHeld(parts, { correlationId, protocol: act.protocol, sku })
      : delay(rivalAfterMs));
    rival = await parts.rival.placeOrder(order, { wait: true });
  };
  const { faultTtlMs } = act;
  const performed = await traceOrder(parts, order, { faults: faultsOf(act), faultTtlMs, meanwhile });
  return { ...performed, act, rival };
}

export function faultsOf(act: Act): WrittenFault[] {
  return act.faults.map((text) => {
    const parsed = parseFault(text);
    invariant(parsed.ok, `the fault ${text} of a scenario can be read`);
    return parsed.fault;
  });
}
