import type { Histogram } from '#protocols/histogram.js';
import type { LoadPlan } from './load-plan.js';

/** Minimal share of sent requests for a valid run. */
const heldShare = 0.99;
/** Delay after which a request counts as late. */
export const lateMs = 10;
const maxLateShare = 0.01;

/** `connections`: their limit was reached. `connecting`: it was not, but opening one took long or failed. */
export type DelayCause = 'cpu-time' | 'connections' | 'connecting';

export type ScheduleVerdict =
  | { readonly kind: 'no-schedule' }
  | { readonly kind: 'kept'; readonly text: string }
  /** The actual load differs from the requested one. */
  | { readonly kind: 'missed'; readonly cause: DelayCause; readonly text: string };

interface Delays {
  readonly sendDelay: Histogram;
  readonly takeUpDelay: Histogram;
  /** Share of the requests that met the limit of connections; all, if it was not counted. */
  readonly overLimitShare?: number;
}

/** Checks whether the load matched the schedule, and finds the reason if it did not. */
export function judgeSchedule(
  plan: LoadPlan,
  rates: { readonly asked: number | undefined; readonly sent: number },
  { sendDelay, takeUpDelay, overLimitShare = 1 }: Delays,
): ScheduleVerdict {
  const { asked, sent } = rates;
  if (asked === undefined) return { kind: 'no-schedule' };
  const lateShare = sendDelay.shareAbove(lateMs * 1000);
  const heldRate = asked === 0 ? 1 : sent / asked;
  const p99Ms = sendDelay.quantileUs(0.99) / 1000;
  const figures =
    sendDelay.count === 0
      ? 'no request was sent'
      : `${perSecond(sent)} of ${perSecond(asked)} requests/s were sent in the run, ${percent(lateShare)} of them more than ${lateMs} ms late; ` +
        `99 % were sent within ${p99Ms.toFixed(1)} ms of their time`;
  if (heldRate >= heldShare && lateShare <= maxLateShare)
    return { kind: 'kept', text: `The load matched the schedule: ${figures}.` };
  const own = takeUpDelay.shareAbove(lateMs * 1000);
  const missedShare = Math.max(lateShare, 1 - heldRate);
  const waitedFor = overLimitShare > missedShare / 2 ? 'connections' : 'connecting';
  const cause = own > missedShare / 2 ? 'cpu-time' : waitedFor;
  return {
    kind: 'missed',
    cause,
    text: `The load did not match the schedule: ${figures}. ${explain(cause, plan)}`,
  };
}

function explain(cause: DelayCause, { loop: { connections }, clients }: LoadPlan): string {
  if (cause === 'cpu-time')
    return 'The load tester did not get enough CPU time. Choose a lower rate, or more --workers if there are free cores.';
  if (cause === 'connecting')
    return 'New connections opened slowly or not at all: this machine is busy, or the server does not accept them in time.';
  const inUse =
    clients > 1
      ? `Clients had used up their shares of the ${connections} connections`
      : `All ${connections} connections were in use`;
  return `${inUse}. With more --connections, more requests wait at the server.`;
}

function perSecond(rate: number): string {
  return rate >= 100 ? Math.round(rate).toLocaleString('en') : rate.toFixed(1);
}

function percent(share: number): string {
  return `${(share * 100).toFixed(share > 0 && share < 0.1 ? 2 : 0)} %`;
}
