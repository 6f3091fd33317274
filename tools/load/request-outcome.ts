import type { Ending, ReportedOutcome } from '#contract/errors/outcome.js';

/** success: the expected effect; failure: certainly without an effect; timeout: the effect is unknown. */
export type Outcome = ReportedOutcome;
export type OutcomeCounts = Record<Outcome, number>;

export function newOutcomes(): OutcomeCounts {
  return { success: 0, failure: 0, timeout: 0 };
}

/** `503 overloaded`, `504`, or the reason of a missing response. */
export function describeFailure({ status, code, loss }: Ending): string {
  return loss ?? (code === undefined ? String(status) : `${status} ${code}`);
}
