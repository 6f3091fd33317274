import { isRejection } from './wire/response-reader.js';
import type { LossKind } from './wire/timed-request.js';

/** success: the expected effect; failure: certainly without an effect; timeout: the effect is unknown. */
export type Outcome = 'success' | 'failure' | 'timeout';
export type OutcomeCounts = Record<Outcome, number>;

export function newOutcomes(): OutcomeCounts {
  return { success: 0, failure: 0, timeout: 0 };
}

/** Pending orders, and responses of nginx for a service that did not respond. */
const openStatuses = new Set([202, 502, 504]);

export function outcomeOfStatus(status: number, isExpected: boolean): keyof OutcomeCounts {
  if (openStatuses.has(status)) return 'timeout';
  return isExpected && !isRejection(status) ? 'success' : 'failure';
}

export function outcomeOfLoss(kind: LossKind): keyof OutcomeCounts {
  return kind === 'connect' || kind === 'not-sent' ? 'failure' : 'timeout';
}

/** `503 overloaded`, `504`, or the reason of a missing response. */
export function describeFailure({
  status,
  code,
  loss,
}: {
  readonly status?: number;
  readonly code?: string;
  readonly loss?: LossKind;
}): string {
  return loss ?? (code === undefined ? String(status) : `${status} ${code}`);
}
