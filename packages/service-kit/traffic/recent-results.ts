import {
  maxAgeMs,
  resultOf,
  takeSample,
  tallyMs,
  type Activity,
  type EndedRequest,
  type Result,
  type Results,
} from '#contract/console/availability-results.js';

/** Counts the results of the last ten seconds. Callers pass the time. */
export class RecentResults {
  private readonly slots = new Map<Activity, Map<number, Record<Result | 'atMs', number>>>();

  add(activity: Activity, request: EndedRequest, atMs: number): void {
    const result = resultOf(activity, request);
    if (result === undefined) return;
    const slots = this.slots.getOrInsertComputed(activity, () => new Map());
    const slot = slots.getOrInsertComputed(Math.floor(atMs / tallyMs), () => {
      for (const [key, old] of slots) if (Math.abs(atMs - old.atMs) > maxAgeMs) slots.delete(key);
      return { atMs, served: 0, slow: 0, rejected: 0, failed: 0 };
    });
    slot[result] += 1;
    slot.atMs = Math.max(slot.atMs, atMs);
  }

  read(nowMs: number): Results {
    const results: Results = {};
    for (const [activity, slots] of this.slots)
      results[activity] = takeSample(
        Array.from(slots.values(), ({ atMs, ...counts }) => ({
          agoMs: Math.round(Math.abs(nowMs - atMs)),
          ...counts,
        })),
      );
    return results;
  }
}
