import type { Outcome } from '#contract/console/attempt-outcome.js';
import { talkOrders } from '#contract/console/exported.js';
import type { Attempt } from '#contract/console/shop.js';
import { isUnsafeProtocol, protocolNames, type ProtocolName } from '#contract/choices.js';
import recordedAttempts from '../recorded/timeout.json' with { type: 'json' };
import { parameter } from '../shell/address.js';
import { isExported } from '../shell/exported.js';
import { canOrder, shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { placeOrder, type OrderOptions } from './orders.js';

const { confirmed, 'sold-out': soldOut, 'lost-response': lostResponse } = talkOrders;
const recording = { name: 'response-is-lost', attempts: recordedAttempts as Attempt[] };

/** The orders behind the buttons of the three cards. */
const examples = {
  confirmed,
  soldOut,
  // The coordinator completes this order by itself, so the retry can wait for a click.
  lostResponse: { ...lostResponse, isRetriedByHand: true },
  // Earlier stages have no failpoints, and at stages 8 and 9 only a retry completes the order.
  pause: { ...confirmed, cause: 'pause' },
  // A visitor may not inject faults.
  recorded: { ...confirmed, recording, isRetriedByHand: true },
} as const satisfies Record<string, OrderOptions>;

interface Example {
  readonly name: keyof typeof examples;
  readonly isDisabled: boolean;
  readonly place: () => void;
}

/** Returns the order that causes this outcome, for the running stage and the role of the session. */
export function exampleOf(outcome: Outcome): Example {
  const name = ({ success: 'confirmed', failure: 'soldOut', timeout: chooseTimeout() } as const)[outcome];
  return {
    name,
    isDisabled: !isExported && name !== 'recorded' && !canOrder.value,
    place: () => placeOrder({ ...examples[name], protocol: chosenProtocol(), expected: outcome }),
  };
}

function chooseTimeout(): Example['name'] {
  if (isExported) return 'lostResponse';
  if (!isOperator.value) return 'recorded';
  return shop.value?.stage === 10 ? 'lostResponse' : 'pause';
}

/** The shop refuses an unsafe protocol unless an operator asks for it. */
export function offeredProtocols(): ProtocolName[] {
  return protocolNames.filter((name) => isOperator.value || !isUnsafeProtocol(name));
}

/** Returns the commit protocol in the address. Only stage 10 has a choice. */
export function chosenProtocol(): ProtocolName | undefined {
  return offeredProtocols().find((name) => shop.value?.stage === 10 && name === parameter('protocol'));
}
