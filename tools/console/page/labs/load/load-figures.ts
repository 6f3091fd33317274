import type { RunEvent } from '#contract/console/runs.js';
import type { LoadEvent } from '#hosts/load/load-events.js';

type Second = Extract<LoadEvent, { readonly code: 'second' }>;
type Outcomes = Second['outcomes'];

export interface LoadFigures {
  /** By the second of the schedule; undefined where a second is missing. */
  readonly seconds: ReadonlyArray<Second | undefined>;
  readonly outcomes: Outcomes;
  /**
   * Reasons of the failures and timeouts, the most frequent first: `status 503`, a kind of loss such as `connect`, or
   * `expected` for orders that the shop has rejected or left pending.
   */
  readonly reasons: ReadonlyArray<readonly [reason: string, count: number]>;
  /** Share of the responses of each instance, the largest first. */
  readonly shares: ReadonlyArray<readonly [name: string, share: number]>;
  /** Share of the scheduled requests that were sent, 0 to 1. */
  readonly sentShare: number;
}

/** Joins the events of a load test. A later event for the same second replaces the earlier one. */
export function readLoad(events: readonly RunEvent[]): LoadFigures {
  const seconds: (Second | undefined)[] = [];
  for (const event of events as unknown as readonly LoadEvent[])
    if (event.code === 'second') seconds[event.second] = event;
  const outcomes = { success: 0, failure: 0, timeout: 0 };
  const counts = new Map<string, number>();
  const errors = new Map<string, number>();
  let [due, sent] = [0, 0];
  for (const second of seconds) {
    if (second === undefined) continue;
    due += second.due;
    sent += second.sent;
    outcomes.success += second.outcomes.success;
    outcomes.failure += second.outcomes.failure;
    outcomes.timeout += second.outcomes.timeout;
    for (const [name, count] of Object.entries(second.backEndCounts))
      counts.set(name, (counts.get(name) ?? 0) + count);
    for (const [kind, count] of Object.entries(second.errors))
      errors.set(kind, (errors.get(kind) ?? 0) + count);
  }
  const expected = [...errors.values()].reduce(
    (rest, count) => rest - count,
    outcomes.failure + outcomes.timeout,
  );
  const reasons = [...errors, ['expected', expected] as const]
    .filter(([, count]) => count > 0)
    .sort(([, one], [, other]) => other - one);
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const shares = [...counts]
    .map(([name, count]) => [name, count / all] as const)
    .sort(([, one], [, other]) => other - one);
  return { seconds: Array.from(seconds), outcomes, reasons, shares, sentShare: due === 0 ? 1 : sent / due };
}
