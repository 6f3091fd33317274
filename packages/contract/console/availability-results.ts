/** The recent results of customers' requests. nginx's log and the instances count them by the same rule. */
import { z } from 'zod';
import { classify } from '../errors/outcome.js';

export const activities = ['orders', 'pages', 'logIns'] as const;
export type Activity = (typeof activities)[number];

interface ActivityRequests {
  readonly method: 'GET' | 'POST';
  /** One path for each kind of its requests. All begin with the first path. */
  readonly paths: readonly [string, ...string[]];
  /** A success that takes longer is slow. */
  readonly slowMs: number;
  /** An error status that takes the same work as a success: an unknown product, or a wrong password. */
  readonly servedError?: number;
}

export const requestsOf: Readonly<Record<Activity, ActivityRequests>> = {
  orders: { method: 'POST', paths: ['/api/orders'], slowMs: 300 },
  pages: { method: 'GET', paths: ['/api/products', '/api/products/SKU'], slowMs: 300, servedError: 404 },
  logIns: { method: 'POST', paths: ['/api/tokens'], slowMs: 2_000, servedError: 401 },
};

/** A regular expression, for JavaScript and nginx, that matches the request lines of an activity. */
export function patternOf(activity: Activity): string {
  const { method, paths } = requestsOf[activity];
  return `^${method} ${paths[0]}([/? ]|$)`;
}

/** Has the code of a problem, which nginx cannot read from the body. A 409 can mean "out of stock" or "no vote". */
export const problemCodeHeader = 'X-Problem-Code';

const count = z.int().min(0);
const tallySchema = z.object({ agoMs: count, served: count, slow: count, rejected: count, failed: count });
/** The results of half a second. `agoMs` is the age of its latest result, and `served` excludes `slow`. */
export type Tally = z.infer<typeof tallySchema>;
export type Result = Exclude<keyof Tally, 'agoMs'>;

export const resultsSchema = z.partialRecord(z.enum(activities), z.array(tallySchema));
export type Results = z.infer<typeof resultsSchema>;

export const tallyMs = 500;
export const maxAgeMs = 10_000;
/** A sample has the results of this time, and older results until it has `fullSample`. */
const minSampleMs = 2_000;
export const fullSample = 8;
/** nginx's status for a customer who has left. Before this time, the customer has cancelled and not given up. */
const abandoned = { status: 499, minMs: 1_000 };

export interface EndedRequest {
  readonly status: number;
  readonly code: string | undefined;
  readonly tookMs: number;
}

/** Returns undefined for the fault of a customer, such as a missing token, which says nothing about the shop. */
export function resultOf(activity: Activity, { status, code, tookMs }: EndedRequest): Result | undefined {
  const { slowMs, servedError } = requestsOf[activity];
  const { cause } = classify({ status, code });
  if (cause === undefined || status === servedError) return tookMs > slowMs ? 'slow' : 'served';
  if (status === abandoned.status && tookMs >= abandoned.minMs) return 'failed';
  if (cause === 'rejected' || code === 'too-many-log-ins') return undefined;
  return cause === 'overloaded' ? 'rejected' : 'failed';
}

export const countOf = (tallies: readonly Tally[], ...results: Result[]): number =>
  tallies.reduce((sum, tally) => results.reduce((more, result) => more + tally[result], sum), 0);

/** Returns the tallies that describe the present, with the latest first. */
export function takeSample(tallies: readonly Tally[]): Tally[] {
  const sample: Tally[] = [];
  for (const tally of tallies.toSorted((one, other) => one.agoMs - other.agoMs)) {
    const isFull = countOf(sample, 'served', 'slow', 'rejected', 'failed') >= fullSample;
    if (tally.agoMs > (isFull ? minSampleMs : maxAgeMs)) break;
    sample.push(tally);
  }
  return sample;
}
