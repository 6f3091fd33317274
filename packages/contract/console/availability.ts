/** What customers can do now, and why not more. Their recent results decide, and the parts of the shop explain them. */
import {
  activities,
  countOf,
  fullSample,
  takeSample,
  type Activity,
  type Result,
  type Results,
  type Tally,
} from './availability-results.js';
import type { NodeState, Pulse } from './pulse.js';

/** From the worst to the best. `partly`: some requests succeed. */
export const abilities = ['no', 'partly', 'unknown', 'yes'] as const;
export type Ability = (typeof abilities)[number];

export type CauseCode =
  | 'down'
  | 'silent'
  | 'rejecting'
  | 'slow'
  | 'failing'
  | 'no-primary'
  | 'no-promotion'
  | 'no-replica'
  | 'no-leader'
  | 'no-quorum'
  | 'no-report';

export interface Part {
  readonly name: string;
  /** `unreachable`: down or silent, and the observer cannot tell which. */
  readonly state: NodeState | 'unreachable';
}

export interface Cause {
  readonly code: CauseCode;
  /** A service, a process or a server, or else a database by the short name of its cluster. */
  readonly subject: string | { readonly cluster: string };
  /** Topology marks them. The advice follows from their states. */
  readonly parts: readonly Part[];
  /** The activity whose state it explains. A cause of several activities is listed for each. */
  readonly activity?: Activity;
}

/** The share of the recent requests that have failed. */
export type FailedShare = 'some' | 'most';

export interface Availability extends Readonly<Record<Activity, Ability>> {
  /** Absent for an activity whose failures only follow from its parts. */
  readonly failed: Readonly<Partial<Record<Activity, FailedShare | undefined>>>;
  /** The added services that cannot work, although no activity needs them. */
  readonly stopped: readonly string[];
  /** Empty while each part of the shop responds, and customers are served in time. */
  readonly causes: readonly Cause[];
}

export interface ToldAvailability extends Availability {
  readonly text: { readonly en: string; readonly zh: string };
}

export interface ProcessReport extends Part {
  readonly service: string;
  readonly pulse?: Pulse | undefined;
}

/** An ability, and the causes that keep it below `yes`. */
export interface Verdict {
  readonly ability: Ability;
  readonly failed?: FailedShare;
  readonly causes: readonly Cause[];
}

/** What follows from the state of the parts alone. */
export interface Expectation extends Readonly<Record<Activity, Verdict>> {
  readonly stopped: readonly string[];
  /** The faults that limit no activity. */
  readonly survived: readonly Cause[];
}

/** Fewer troubles can be the retries of one order. */
const minTroubles = 4;
const minTroubleShare = 0.05;
/** An activity without a result in this time has no traffic. */
const maxQuietMs = 5_000;
/** Failures have ended if the latest is older, and a success has followed it. */
const recoveryMs = 2_000;
/** An older success may precede the loss of a part. */
const freshMs = 750;

export const responds = ({ state }: Part): boolean => state === 'responding';

/** Returns the results that the instances have counted, for a shop in which nginx's results cannot be read. */
export function resultsOfInstances(processes: readonly ProcessReport[]): Results {
  const talliesOf = (activity: Activity): Tally[] =>
    processes.filter(responds).flatMap(({ pulse }) => pulse?.results?.[activity] ?? []);
  return Object.fromEntries(activities.map((activity) => [activity, talliesOf(activity)]));
}

/** Never reads the injected faults, so that the result is as true for a real crash. */
export function deriveAvailability(
  expected: Expectation,
  results: Results,
  processes: readonly ProcessReport[],
): Availability {
  const judge = (activity: Activity): Verdict =>
    judgeResults(takeSample(results[activity] ?? []), expected[activity], (code, result) =>
      locate(code, processes, ({ pulse }) => countOf(pulse?.results?.[activity] ?? [], result) > 0),
    );
  const verdicts = { orders: judge('orders'), pages: judge('pages'), logIns: judge('logIns') };
  // While a missing part limits customers, lesser news would only distract.
  const hasOutage = activities.some((activity) => expected[activity].ability !== 'yes');
  const limiting = activities.flatMap((activity) =>
    verdicts[activity].causes.flatMap((cause) =>
      hasOutage && cause.code === 'slow' ? [] : { ...cause, activity },
    ),
  );
  return {
    orders: verdicts.orders.ability,
    pages: verdicts.pages.ability,
    logIns: verdicts.logIns.ability,
    failed: { orders: verdicts.orders.failed, pages: verdicts.pages.failed, logIns: verdicts.logIns.failed },
    stopped: expected.stopped,
    causes: [...limiting, ...(hasOutage && expected.stopped.length === 0 ? [] : expected.survived)],
  };
}

function judgeResults(
  sample: readonly Tally[],
  expected: Verdict,
  find: (code: CauseCode, result: Result) => Cause[],
): Verdict {
  const agoMs = (...results: Result[]): number =>
    sample.find((tally) => countOf([tally], ...results) > 0)?.agoMs ?? Infinity;
  const [successAgoMs, troubleAgoMs] = [agoMs('served', 'slow'), agoMs('rejected', 'failed')];
  if (Math.min(successAgoMs, troubleAgoMs) > maxQuietMs) return expected;
  if (expected.ability === 'no' && successAgoMs > freshMs) return expected;
  const [successes, troubles] = [countOf(sample, 'served', 'slow'), countOf(sample, 'rejected', 'failed')];
  const hasRecovered = troubleAgoMs > Math.max(recoveryMs, successAgoMs);
  if (!hasRecovered && troubles >= Math.max(minTroubles, minTroubleShare * (successes + troubles))) {
    const ability = successes === 0 && troubles >= fullSample ? 'no' : 'partly';
    const failed = troubles > successes ? 'most' : 'some';
    // Requests that wait for a missing part fill the queues, so their rejection is only a consequence.
    if (expected.ability !== 'yes') return { ability, failed, causes: expected.causes };
    const isRejecting = 2 * countOf(sample, 'rejected') >= troubles;
    return {
      ability,
      failed,
      causes: isRejecting ? find('rejecting', 'rejected') : find('failing', 'failed'),
    };
  }
  // The successes of some customers say nothing about those on another shard, or about a page that is not cached.
  if (expected.ability === 'partly' || successes === 0) return expected;
  const isSlow = countOf(sample, 'slow') >= Math.max(minTroubles, successes / 2);
  const missing = expected.causes.filter(({ code }) => code !== 'slow');
  return { ability: 'yes', causes: [...missing, ...(isSlow ? find('slow', 'slow') : [])] };
}

/** Names the services whose instances have had the trouble themselves. Otherwise only nginx has had it. */
function locate(
  code: CauseCode,
  processes: readonly ProcessReport[],
  hasTrouble: (process: ProcessReport) => boolean,
): Cause[] {
  const troubled = processes.filter((one) => responds(one) && hasTrouble(one));
  if (troubled.length === 0) return [newCause(code, 'nginx', [{ name: 'nginx', state: 'responding' }])];
  const instancesOf = (service: string): Part[] => troubled.filter((one) => one.service === service);
  return troubled.map(({ service }) => newCause(code, service, instancesOf(service)));
}

export function newCause(code: CauseCode, subject: Cause['subject'], parts: readonly Part[]): Cause {
  return { code, subject, parts: parts.map(({ name, state }) => ({ name, state })) };
}
