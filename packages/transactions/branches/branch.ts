import type { z } from 'zod';

/** Work that a participant offers. Its callers and its handler share this declaration. */
export interface Action<Payload = unknown> {
  /** Name of the service. */
  readonly participant: string;
  /** Letters and digits, for example `bookShipment`. */
  readonly name: string;
  /** Payloads travel and are stored as JSON. */
  readonly payload: z.ZodType<Payload, Payload>;
  /** Under `consistent-hash`, branches with the same key go to the same instance. Default: the gid. */
  routingKey?(payload: Payload): string;
  /** False if the traffic counters must not count a branch of this action as an order. Default: true. */
  readonly countsAsOrder?: boolean;
}

/** Part of a transaction at one participant. */
export interface Branch<Payload = unknown> {
  readonly participant: string;
  readonly action: string;
  readonly payload: Payload;
  /** Empty for the gid. */
  readonly routingKey: string;
  /** The added service that has begun the transaction, or `unauditedInitiator`. The coordinator's client sets it. */
  readonly initiator?: string | undefined;
}

/** Stands for a service that calls `CoordinatorClient` itself. Neither `verify` nor the retention can read its records. */
export const unauditedInitiator = '?';

/** The coordinator does not respond to a request with more. */
export const maxBranchesPerTransaction = 16;

/** A UUID in lower case. */
export const gidPattern = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export const actionNamePattern = /^[a-zA-Z][a-zA-Z0-9]{0,62}$/;

/** @throws ZodError if the payload does not match the action's schema. No participant would execute such a branch. */
export function branchOf<Payload>(action: Action<Payload>, given: NoInfer<Payload>): Branch<Payload> {
  const payload = action.payload.parse(given);
  const { participant, name } = action;
  return { participant, action: name, payload, routingKey: action.routingKey?.(payload) ?? '' };
}
