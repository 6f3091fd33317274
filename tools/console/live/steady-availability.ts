import { expectFromParts, type ShopReports } from '#contract/console/availability-parts.js';
import { activities, countOf, type Activity, type Results } from '#contract/console/availability-results.js';
import { withText } from '#contract/console/availability-text.js';
import {
  deriveAvailability,
  resultsOfInstances,
  type ToldAvailability,
} from '#contract/console/availability.js';

/** A statement appears once it has held for this time. A busy machine causes shorter silences. */
const holdMs = 1_400;
/** While no statement holds, the shown statement is still replaced after it has been untrue for this time. */
const maxUntrueMs = 4_000;
/** Requests that have met an outage still end during this time after it. */
const settleMs = 2_000;

/** A failure of this age confirms the outage that follows from a missing part. */
const confirmingMs = 1_000;

const isLimited = (told: ToldAvailability): boolean => activities.some((one) => told[one] !== 'yes');

const working = withText({ orders: 'yes', pages: 'yes', logIns: 'yes', failed: {}, stopped: [], causes: [] });

/** The statement of the console. It omits the passing states of a failover, which nobody could read. */
export class SteadyAvailability {
  private shown = working;
  private shownTrueAtMs: number | undefined;
  private latest = { text: '', sinceMs: 0 };
  /** The start of the present outage, whose cause may change several times. */
  private limitedSinceMs: number | undefined;
  /** The latest time at which a missing part limited each activity. */
  private readonly limitedAtMs = new Map<Activity, number>();

  /** @param atNginx undefined if nginx's results cannot be read */
  update(shop: ShopReports, atNginx: Results | undefined, nowMs: number): ToldAvailability {
    const expected = expectFromParts(shop);
    const results = { ...(atNginx ?? resultsOfInstances(shop.processes)) };
    for (const activity of activities) {
      // The failures of an outage that has ended are no new trouble.
      const settledAtMs = (this.limitedAtMs.get(activity) ?? -Infinity) + settleMs;
      if (expected[activity].ability !== 'yes') this.limitedAtMs.set(activity, nowMs);
      else results[activity] = (results[activity] ?? []).filter(({ agoMs }) => nowMs - agoMs > settledAtMs);
    }
    const now = withText(deriveAvailability(expected, results, shop.processes));
    const isConfirmed = activities.some((activity) => {
      const latest = (results[activity] ?? []).filter(({ agoMs }) => agoMs <= confirmingMs);
      return expected[activity].ability !== 'yes' && countOf(latest, 'rejected', 'failed') > 0;
    });
    return this.hold(now, isConfirmed, nowMs);
  }

  private hold(now: ToldAvailability, isConfirmed: boolean, nowMs: number): ToldAvailability {
    this.limitedSinceMs = isLimited(now) ? (this.limitedSinceMs ?? nowMs) : undefined;
    const isOutage =
      this.limitedSinceMs !== undefined && (isConfirmed || nowMs - this.limitedSinceMs >= holdMs);
    const isOutageUntold = isOutage && !isLimited(this.shown);
    const text = now.text.en;
    if (text !== this.latest.text) this.latest = { text, sinceMs: nowMs };
    const isOverdue = nowMs - (this.shownTrueAtMs ??= nowMs) >= maxUntrueMs;
    if (text === this.shown.text.en || nowMs - this.latest.sinceMs >= holdMs || isOverdue || isOutageUntold) {
      this.shown = now;
      this.shownTrueAtMs = nowMs;
    }
    return this.shown;
  }
}
