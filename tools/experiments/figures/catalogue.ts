import type { Scenario } from '#load/scenarios.js';
import type { FigureUnit } from '#contract/console/experiment.js';
import type { Observation, Request, Selection, TimeWindow } from './observation.js';
import { isExpected, latencyMs, meanLatencyMs, slowPercent } from './latency.js';
import { doubleCharges, isConfirmed, lostOrders } from './order-damage.js';
import { hasGaps, isOutageCutOff, outageMs } from './outage.js';
import { findRecovery, type Recovery } from './recovery.js';
import { confirmationsOf, twoPrimariesMs } from './two-primaries.js';

/**
 * The kind of data from which a figure is computed. A figure can be restricted to a `scenario` only if its source is
 * `requests`, and to a time span (`during`) only if its source is `requests`, `metrics` or `postgres`.
 */
export type FigureSource =
  | 'requests'
  | 'orders'
  | 'keys'
  | 'capacity'
  | 'own-reads'
  | 'metrics'
  | 'postgres'
  | 'processes';

export interface FigureDefinition {
  /** Its name for a reader. */
  readonly title: string;
  readonly unit: FigureUnit;
  readonly source: FigureSource;
  readonly better?: 'lower' | 'higher';
  /** Undefined if there is nothing to measure. */
  readonly measure: (selection: Selection) => number | undefined;
  /** Whether the true value may be higher. */
  readonly isLowerBound?: (selection: Selection) => boolean;
  /** Requests without an expected response do not count. */
  readonly omitsErrors?: true;
  /** Set if the figure counts harm, such as lost orders. Observed harm counts even if the trial is unreliable. */
  readonly isDamage?: true;
  /** The figure has no value unless at least this many requests got a response with an expected HTTP status. */
  readonly minResponses?: number;
}

const ratio = (part: number | undefined, all: number | undefined): number | undefined =>
  part === undefined || all === undefined || all === 0 ? undefined : part / all;
const percent = (part: number | undefined, all: number | undefined): number | undefined =>
  ratio(part === undefined ? undefined : part * 100, all);
const withOutcome = (requests: readonly Request[], wanted: Request['outcome']): Request[] =>
  requests.filter(({ outcome }) => outcome === wanted);
const successes = ({ requests }: Selection): number => withOutcome(requests, 'success').length;

const latency = (rank: number): FigureDefinition => ({
  title: `Latency p${rank}`,
  omitsErrors: true,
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
function shareOf(counts: ReadonlyMap<string, number>, of = ''): number | undefined {
  const sumOf = (isCounted: (name: string) => boolean): number =>
    [...counts].reduce((sum, [name, count]) => sum + (isCounted(name) ? count : 0), 0);
  const isService = serviceOf(of) === of;
  return percent(
    sumOf((name) => name === of || serviceOf(name) === of),
    sumOf((name) => isService || serviceOf(name) === serviceOf(of)),
  );
}

function countResponses(requests: readonly Request[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of instancesOf(requests)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

function busiestShare({ requests }: Selection): number | undefined {
  const counts = countResponses(requests);
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  return percent(Math.max(0, ...counts.values()), all);
}

/** Returns the percentage of the selected orders that are damaged. Requests that created no order do not count. */
function damagedShare({ damagedOrderIds, requests }: Selection): number | undefined {
  const ids = requests.flatMap(({ orderId }) => orderId ?? []);
  return damagedOrderIds && percent(ids.filter((id) => damagedOrderIds.has(id)).length, ids.length);
}

const recoveryOf = ({ requests, marks = [], window }: Selection): Recovery | undefined =>
  findRecovery(requests, marks, window);

const ofRequests = { source: 'requests' } as const;

/** docs/reference/experiments.md defines each figure. */
export const catalogue = {
  requests: { title: 'Requests', ...ofRequests, unit: 'count', measure: ({ requests }) => requests.length },
  'success-rate': {
    title: 'Success rate',
    ...ofRequests,
    unit: 'percent',
    better: 'higher',
    measure: (seen) => percent(successes(seen), seen.requests.length),
  },
  'failure-rate': {
    title: 'Failure rate',
    ...ofRequests,
    unit: 'percent',
    better: 'lower',
    measure: (seen) => percent(seen.requests.length - successes(seen), seen.requests.length),
  },
  'failed-requests': {
    title: 'Failed requests',
    ...ofRequests,
    unit: 'count',
    better: 'lower',
    measure: (seen) => seen.requests.length - successes(seen),
    isLowerBound: hasGaps,
  },
  timeouts: {
    title: 'Unknown outcomes',
    ...ofRequests,
    unit: 'count',
    better: 'lower',
    measure: ({ requests }) => withOutcome(requests, 'timeout').length,
  },
  throughput: {
    title: 'Throughput',
    ...ofRequests,
    unit: 'per-second',
    better: 'higher',
    measure: (seen) => ratio(successes(seen) * 1_000, seen.window.toMs - seen.window.fromMs),
  },
  'slow-share': { title: 'Slower', ...ofRequests, unit: 'percent', better: 'lower', measure: slowPercent },
  mean: { ...latency(50), title: 'Mean latency', measure: meanLatencyMs },
  p50: latency(50),
  p90: latency(90),
  p95: latency(95),
  p99: latency(99),
  // p99.9 needs a large sample. With 3,000 responses, there is a 95 % chance that at least one of them is slower than
  // the true p99.9.
  'p99.9': { ...latency(99.9), minResponses: 3_000 },
  outage: {
    title: 'Longest outage',
    ...ofRequests,
    unit: 'ms',
    better: 'lower',
    measure: outageMs,
    isLowerBound: isOutageCutOff,
  },
  'recovery-time': {
    title: 'Recovery time',
    ...ofRequests,
    unit: 'ms',
    better: 'lower',
    measure: (seen) => recoveryOf(seen)?.ms,
    isLowerBound: (seen) => recoveryOf(seen)?.isComplete === false,
  },
  amplification: {
    title: 'Attempts per request',
    ...ofRequests,
    unit: 'factor',
    better: 'lower',
    measure: ({ requests }) =>
      ratio(
        requests.reduce((sum, { earlier = [] }) => sum + 1 + earlier.length, 0),
        requests.length,
      ),
  },
  share: {
    title: 'Share',
    ...ofRequests,
    unit: 'percent',
    measure: ({ requests, of }) => shareOf(countResponses(requests), of),
  },
  'message-share': {
    title: 'Share of the messages',
    source: 'metrics',
    unit: 'percent',
    measure: ({ work, of }) => work && shareOf(work.messages, of),
  },
  'busiest-share': {
    title: 'Share of the busiest instance',
    ...ofRequests,
    unit: 'percent',
    better: 'lower',
    measure: busiestShare,
  },
  'confirmed-orders': {
    title: 'Confirmed orders',
    ...ofRequests,
    unit: 'count',
    better: 'higher',
    measure: ({ requests }) => requests.filter(isConfirmed).length,
  },
  'lost-orders': {
    title: 'Lost orders',
    isDamage: true,
    source: 'orders',
    unit: 'count',
    better: 'lower',
    measure: lostOrders,
  },
  'damaged-orders': {
    title: 'Damaged orders',
    isDamage: true,
    source: 'orders',
    unit: 'count',
    better: 'lower',
    measure: ({ damagedOrderIds }) => damagedOrderIds?.size,
  },
  'damaged-share': {
    title: 'Damaged share',
    ...ofRequests,
    unit: 'percent',
    better: 'lower',
    measure: damagedShare,
  },
  'repaired-orders': {
    title: 'Repaired orders',
    isDamage: true,
    source: 'orders',
    unit: 'count',
    measure: ({ marks = [] }) => marks.reduce((sum, { repairedOrders = 0 }) => sum + repairedOrders, 0),
  },
  'two-primaries': {
    title: 'Two primaries',
    isDamage: true,
    ...ofRequests,
    unit: 'ms',
    better: 'lower',
    measure: ({ requests }) =>
      requests.some(isConfirmed) ? twoPrimariesMs(requests.flatMap(confirmationsOf)) : undefined,
  },
  'half-done-orders': {
    title: 'Half-done orders',
    isDamage: true,
    source: 'orders',
    unit: 'count',
    better: 'lower',
    measure: ({ orders }) => orders && [...orders.values()].filter((status) => status === 'PENDING').length,
  },
  'double-charges': {
    title: 'Double charges',
    isDamage: true,
    source: 'keys',
    unit: 'count',
    better: 'lower',
    measure: (seen) => doubleCharges(seen, seen.requests),
  },
  capacity: {
    title: 'Capacity',
    source: 'capacity',
    unit: 'per-second',
    better: 'higher',
    measure: ({ capacity }) => capacity,
  },
  'stale-reads': {
    title: 'Stale reads',
    source: 'own-reads',
    unit: 'percent',
    better: 'lower',
    measure: ({ ownReads }) => percent(ownReads?.stale, ownReads?.all),
  },
  'primary-reads': {
    title: 'Reads from the primary',
    source: 'metrics',
    unit: 'percent',
    better: 'lower',
    measure: ({ work }) => percent(work?.primaryReads, work?.reads),
  },
  'cache-hit-rate': {
    title: 'Cache hit rate',
    source: 'metrics',
    unit: 'percent',
    better: 'higher',
    measure: ({ work }) => percent(work?.cacheHits, work?.cacheReads),
  },
  statements: {
    title: 'SQL statements per request',
    source: 'metrics',
    unit: 'per-request',
    better: 'lower',
    measure: ({ work, requests }) => ratio(work?.statements, requests.length),
  },
  'rows-read': {
    title: 'Rows read per request',
    source: 'postgres',
    unit: 'per-request',
    better: 'lower',
    measure: ({ work, requests }) => ratio(work?.rows, requests.length),
  },
  processes: {
    title: 'Processes',
    source: 'processes',
    unit: 'count',
    better: 'lower',
    measure: ({ size }) => size?.processes,
  },
  memory: {
    title: 'Memory',
    source: 'processes',
    unit: 'mb',
    better: 'lower',
    measure: ({ size }) => size?.memoryMb,
  },
} as const satisfies Record<string, FigureDefinition>;

export type FigureName = keyof typeof catalogue;
export const figureNames = Object.keys(catalogue) as FigureName[];

/** A figure of the catalogue, and the requests that it counts. */
export interface Figure {
  readonly figure: FigureName;
  readonly of?: string | undefined;
  readonly scenario?: readonly Scenario[] | undefined;
  readonly during?: TimeWindow | undefined;
  /** The latency in milliseconds above which `slow-share` counts a request. */
  readonly limit?: number | undefined;
}

export function definitionOf({ figure }: Pick<Figure, 'figure'>): FigureDefinition {
  return catalogue[figure];
}

export function needs(figures: readonly Figure[], ...sources: FigureSource[]): boolean {
  return figures.some((one) => sources.includes(definitionOf(one).source));
}

/** True if the figure measures speed, as capacity and latency do, so that a slower machine changes its value. */
export function dependsOnTiming(figure: Pick<Figure, 'figure'>): boolean {
  const { unit, source, isDamage } = definitionOf(figure);
  return source === 'capacity' || (unit === 'ms' && isDamage === undefined);
}

export function select(figure: Figure, seen: Observation): Selection {
  const { kinds, durationMs } = seen.load.plan;
  const window = figure.during ?? { fromMs: 0, toMs: durationMs };
  const isChosen = kinds.map(({ name }) => figure.scenario?.some((one) => one === name) ?? true);
  // `of` names an instance or a service, and normally restricts the figure to the requests that it served. A share is
  // the exception, because its denominator needs the responses of the other instances too.
  const only = figure.figure.endsWith('share') ? undefined : figure.of;
  const requests = seen.load.requests
    .filter(({ kind, dueMs }) => isChosen[kind] === true && dueMs >= window.fromMs && dueMs < window.toMs)
    .filter(({ servedBy = '' }) => only === undefined || only === servedBy || only === serviceOf(servedBy));
  const work = seen.database?.find(
    (one) => one.window.fromMs === window.fromMs && one.window.toMs === window.toMs,
  );
  return { ...seen, requests, window, work, of: figure.of, limitMs: figure.limit };
}

export function isLowerBound(figure: Figure, seen: Observation): boolean {
  return definitionOf(figure).isLowerBound?.(select(figure, seen)) ?? false;
}

export function measureFigure(figure: Figure, seen: Observation): number | null {
  const selection = select(figure, seen);
  // A window without a request must not pass as one without a failure.
  if (selection.requests.length === 0 && figure.figure !== 'requests') return null;
  const { measure, minResponses = 0 } = definitionOf(figure);
  if (selection.requests.filter((request) => isExpected(seen, request)).length < minResponses) return null;
  const value = measure(selection);
  return value === undefined ? null : Math.round(value * 10_000) / 10_000;
}
