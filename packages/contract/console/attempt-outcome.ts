import type { CustomerCall } from '#protocols/trace/customer.js';
import { classify, outcomeAfterUnknown, reportedAs, type ReportedOutcome } from '../errors/outcome.js';
import type { Attempt } from './shop.js';

/** The three outcomes of a remote call. */
export type Outcome = ReportedOutcome;

/**
 * Returns the outcome of an order after an attempt.
 * @param earlier outcome of the attempts before. An attempt that did not reach the order does not change it.
 */
export function outcomeOf({ ended, status, code }: Attempt, earlier?: Outcome): Outcome {
  const ending = ended === 'unreachable' ? ({ loss: 'connect' } as const) : { status, code };
  return reportedAs[earlier === 'timeout' ? outcomeAfterUnknown(ending) : classify(ending).outcome];
}

/** Returns an attempt as the diagram of its order draws it. */
export function callOf(
  request: CustomerCall['request'],
  { status, servedBy, afterMs }: Attempt,
  endedAtMs: number,
  outcome: Outcome,
): CustomerCall {
  return { request, sentAtMs: endedAtMs - afterMs, endedAtMs, outcome, status, servedBy };
}
