import type { FigureUnit } from '#contract/console/experiment.js';
import { maxWriteGap, percentile } from '#hosts/observe/write-gap.js';
import type { Figure, TimeWindow } from './figure.js';
import type { Observation, Request } from './observation.js';

/** The requests that the qualifiers of a figure select, with all else that the trial has seen. */
interface Selection extends Observation {
  readonly requests: readonly Request[];
  readonly window: TimeWindow;
  readonly of: string | undefined;
}

/** Where a figure comes from. Only `requests` can be narrowed by `scenario` and `during`. */
export type FigureSource = 'requests' | 'orders' | 'own-reads' | 'metrics' | 'postgres' | 'processes';

export interface FigureDefinition {
  readonly unit: FigureUnit;
  readonly source: FigureSource;
  readonly better?: 'lower' | 'higher';
  /** Undefined if there is nothing to measure. */
  readonly measure: (selection: Selection) => number | undefined;
}

const confirmedStatus = 201;

const ratio = (part: number | undefined, all: number | undefined): number | undefined =>
  part === undefined || all === undefined || all === 0 ? undefined : part / all;
const percent = (part: number | undefined, all: number | undefined): number | undefined =>
  ratio(part === undefined ? undefined : part * 100, all);
const withOutcome = (requests: readonly Request[], wanted: Request['outcome']): Request[] =>
  requests.filter(({ outcome }) => outcome === wanted);
const successes = ({ requests }: Selection): number => withOutcome(requests, 'success').length;

/** Of the expected responses only, so that a server that rejects fast does not look fast. */
export function latencyMs(
  { load }: Observation,
  requests: readonly Request[],
  rank: number,
): number | undefined {
  const times = requests
    .filter(({ kind, status = 0 }) => load.plan.kinds[kind]?.expected.includes(status) === true)
    .map(({ dueMs, doneMs }) => doneMs - dueMs);
  return times.length === 0 ? undefined : percentile(times, rank);
}

const latency = (rank: number): FigureDefinition => ({
  unit: 'ms',
  source: 'requests',
  better: 'lower',
  measure: (seen) => latencyMs(seen, seen.requests, rank),
});

const serviceOf = (instance: string): string => instance.replace(/-\d+$/, '');

/** The instance behind each response. nginx gives its own errors under another name. */
const instancesOf = (requests: readonly Request[]): string[] =>
  requests.flatMap(({ servedBy }) => (servedBy === undefined || servedBy === 'front-door' ? [] : servedBy));

/** An instance is compared with the others of its service, and a service with all. */
function shareOf({ requests, of = '' }: Selection): number | undefined {
  const names = instancesOf(requests);
  const isService = serviceOf(of) === of;
  const rivals = isService ? names : names.filter((name) => serviceOf(name) === serviceOf(of));
  return percent(rivals.filter((name) => name === of || serviceOf(name) === of).length, rivals.length);
}

function busiestShare({ requests }: Selection): number | undefined {
  const counts = new Map<string, number>();
  for (const name of instancesOf(requests)) counts.set(name, (counts.get(name) ?? 0) + 1);
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  return percent(Math.max(0, ...counts.values()), all);
}

function outageMs({ requests, window: { fromMs, toMs } }: Selection): number | undefined {
  if (requests.length === 0) return undefined;
  const times = withOutcome(requests, 'success').map(({ doneMs }) => Math.min(doneMs, toMs));
  return maxWriteGap([...times.sort((one, other) => one - other), toMs], fromMs).gapMs;
}

function lostOrders({ orders, load }: Selection): number | undefined {
  if (orders === undefined) return undefined;
  const confirmed = load.requests.filter(({ status }) => status === confirmedStatus);
  return confirmed.filter(({ orderId = '' }) => orders.get(orderId) !== 'CONFIRMED').length;
}

const ofRequests = { source: 'requests' } as const;

/** docs/experiments.md defines each figure. */
export const catalogue = {
  requests: { ...ofRequests, unit: 'count', measure: ({ requests }) => requests.length },
  'success-rate': {
    ...ofRequests,
    unit: 'percent',
    better: 'higher',
    measure: (seen) => percent(successes(seen), seen.requests.length),
  },
  'failure-rate': {
    ...ofRequests,
    unit: 'percent',
    better: 'lower',
    measure: (seen) => percent(seen.requests.length - successes(seen), seen.requests.length),
  },
  'failed-requests': {
    ...ofRequests,
    unit: 'count',
    better: 'lower',
    measure: (seen) => seen.requests.length - successes(seen),
  },
  timeouts: {
    ...ofRequests,
    unit: 'count',
    better: 'lower',
    measure: ({ requests }) => withOutcome(requests, 'timeout').length,
  },
  throughput: {
    ...ofRequests,
    unit: 'per-second',
    better: 'higher',
    measure: (seen) => ratio(successes(seen) * 1_000, seen.window.toMs - seen.window.fromMs),
  },
  p50: latency(50),
  p95: latency(95),
  p99: latency(99),
  outage: { ...ofRequests, unit: 'ms', better: 'lower', measure: outageMs },
  share: { ...ofRequests, unit: 'percent', measure: shareOf },
  'busiest-share': { ...ofRequests, unit: 'percent', better: 'lower', measure: busiestShare },
  'confirmed-orders': {
    ...ofRequests,
    unit: 'count',
    better: 'higher',
    measure: ({ requests }) => requests.filter(({ status }) => status === confirmedStatus).length,
  },
  'lost-orders': { source: 'orders', unit: 'count', better: 'lower', measure: lostOrders },
  'half-done-orders': {
    source: 'orders',
    unit: 'count',
    better: 'lower',
    measure: ({ orders }) => orders && [...orders.values()].filter((status) => status === 'PENDING').length,
  },
  'stale-reads': {
    source: 'own-reads',
    unit: 'percent',
    better: 'lower',
    measure: ({ ownReads }) => percent(ownReads?.stale, ownReads?.all),
  },
  'primary-reads': {
    source: 'metrics',
    unit: 'percent',
    better: 'lower',
    measure: ({ database }) => percent(database?.primaryReads, database?.reads),
  },
  statements: {
    source: 'metrics',
    unit: 'per-request',
    better: 'lower',
    measure: ({ database, requests }) => ratio(database?.statements, requests.length),
  },
  'rows-read': {
    source: 'postgres',
    unit: 'per-request',
    better: 'lower',
    measure: ({ database, requests }) => ratio(database?.rows, requests.length),
  },
  processes: { source: 'processes', unit: 'count', better: 'lower', measure: ({ size }) => size?.processes },
  memory: { source: 'processes', unit: 'mb', better: 'lower', measure: ({ size }) => size?.memoryMb },
} as const satisfies Record<string, FigureDefinition>;

export type FigureName = keyof typeof catalogue;
export const figureNames = Object.keys(catalogue) as FigureName[];

export function definitionOf({ figure }: Pick<Figure, 'figure'>): FigureDefinition {
  return catalogue[figure];
}

export function measureFigure(figure: Figure, seen: Observation): number | null {
  const { kinds, durationMs } = seen.load.plan;
  const window = figure.during ?? { fromMs: 0, toMs: durationMs };
  const isChosen = kinds.map(({ name }) => figure.scenario?.some((one) => one === name) ?? true);
  const requests = seen.load.requests.filter(
    ({ kind, dueMs }) => isChosen[kind] === true && dueMs >= window.fromMs && dueMs < window.toMs,
  );
  // A window without a request must not pass as one without a failure.
  if (requests.length === 0 && figure.figure !== 'requests') return null;
  const value = definitionOf(figure).measure({ ...seen, requests, window, of: figure.of });
  return value === undefined ? null : Math.round(value * 10_000) / 10_000;
}
