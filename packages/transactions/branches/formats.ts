import {
  Protocol,
  type Branch as WireBranch,
  type Intent as WireIntent,
} from '#generated/tristate/transaction/v1/transaction.js';
import type { ProtocolName } from '#contract/choices.js';
import { actionNamePattern, type Branch } from './branch.js';
import { fromLegacy, type LegacyAction } from './legacy-branches.js';

export const wireProtocol: Record<ProtocolName, Protocol> = {
  none: Protocol.NONE,
  saga: Protocol.SAGA,
  tcc: Protocol.TCC,
  '2pc': Protocol.TWO_PHASE_COMMIT,
  '3pc': Protocol.THREE_PHASE_COMMIT,
};

export const protocolOfWire: ReadonlyMap<Protocol, ProtocolName> = new Map(
  Object.entries(wireProtocol).map(([name, wire]) => [wire, name as ProtocolName]),
);

/** An action as JSON: `$case` is its name, and the field of that name has its payload. */
export interface TaggedAction {
  readonly $case: string;
  readonly [name: string]: unknown;
}

/** A branch in a begin record. Records of version 0.1 have only the action. */
export interface LoggedBranch {
  readonly participant?: string;
  readonly routingKey?: string;
  readonly initiator?: string | undefined;
  readonly action: TaggedAction;
}

export function toTagged({ action, payload }: Branch): TaggedAction {
  // V8 creates a literal with a computed name in its slow runtime.
  const tagged: { $case: string; [name: string]: unknown } = { $case: action };
  tagged[action] = payload;
  return tagged;
}

export function toLogged(branch: Branch): LoggedBranch {
  const { participant, routingKey, initiator } = branch;
  return { participant, routingKey, initiator, action: toTagged(branch) };
}

export function fromLogged({ participant, routingKey = '', initiator, action }: LoggedBranch): Branch {
  if (participant === undefined) return fromLegacy(action as LegacyAction);
  return { participant, action: action.$case, payload: action[action.$case], routingKey, initiator };
}

export function toWire({ participant, action, payload, routingKey, initiator }: Branch): WireBranch {
  return {
    participant,
    actionName: action,
    payload: Buffer.from(JSON.stringify(payload)),
    routingKey,
    initiator,
  };
}

/** @param status of an order, a transfer or another intent */
export function toWireIntent(
  status: string,
  { protocol, branches }: { readonly protocol: ProtocolName; readonly branches: readonly Branch[] },
): WireIntent {
  return { status, protocol: wireProtocol[protocol], branches: branches.map(toWire) };
}

/** Undefined without an action. The payload is undefined if it is not JSON. */
export function fromWire(wire: WireBranch | undefined): Branch | undefined {
  if (wire === undefined || wire.actionName === '') return undefined;
  const { participant, actionName, routingKey, initiator } = wire;
  return { participant, action: actionName, payload: parsed(wire.payload), routingKey, initiator };
}

function parsed(json: Buffer): unknown {
  try {
    return JSON.parse(json.toString());
  } catch {
    return undefined;
  }
}

const maxLoggedLength = 64 * 1_024;

/** U+0000 or half of a surrogate pair, as JSON.stringify escapes them. PostgreSQL's jsonb refuses both. */
const unstorable = /(?<!\\)(\\\\)*\\u(0000|d[89a-f])/;

/** Why the log cannot store a branch. A failed write of the log would hold up all transactions. */
export function defectOf(branch: Branch): string | undefined {
  if (!actionNamePattern.test(branch.action)) return 'the name of an action may only have letters and digits';
  if (branch.payload === undefined) return `the payload of ${branch.action} is not JSON`;
  const text = JSON.stringify(branch);
  if (text.length > maxLoggedLength) return `${branch.action} has more than ${maxLoggedLength} characters`;
  return text.includes('\\u') && unstorable.test(text)
    ? `${branch.action} contains U+0000 or a lone surrogate`
    : undefined;
}
