import { visitors, type Frame, type NodeCalls } from '#contract/console/live.js';
import type { Counts } from '#contract/console/pulse.js';

/** Calls of the latest frames, and of all frames since the page was opened. */
export interface TrafficCounts {
  readonly recent: readonly Frame[];
  /** By the names of caller and callee. */
  readonly totals: ReadonlyMap<string, NodeCalls>;
}

export const noTraffic: TrafficCounts = { recent: [], totals: new Map() };

/** Two and a half seconds: rates are readable, and still follow the traffic. */
const maxRecent = 6;
/** Between two frames of a visible page. A hidden one receives none. */
const maxGapMs = 3_000;

export function addFrame({ recent, totals }: TrafficCounts, frame: Frame): TrafficCounts {
  const next = new Map(totals);
  for (const { from, to, counts } of frame.calls) {
    const key = `${from} ${to}`;
    const { counts: known = none } = next.get(key) ?? {};
    next.set(key, { from, to, counts: add(known, counts) });
  }
  const isGap = frame.atMs - (recent.at(-1)?.atMs ?? 0) > maxGapMs;
  return { recent: [...(isGap ? [] : recent), frame].slice(-maxRecent), totals: next };
}

const none: Counts = { success: 0, failure: 0, timeout: 0 };

function add(one: Counts, other: Counts): Counts {
  return {
    success: one.success + other.success,
    failure: one.failure + other.failure,
    timeout: one.timeout + other.timeout,
  };
}

/** Calls a second in the latest frames, of all pairs that `matches` accepts. */
export function rateOf({ recent }: TrafficCounts, matches: (calls: NodeCalls) => boolean): number {
  const [first, last] = [recent[0], recent.at(-1)];
  if (first === undefined || last === undefined || first === last) return 0;
  // The calls of the first frame happened before it.
  const calls = recent.slice(1).flatMap((frame) => frame.calls.filter(matches));
  return (1_000 * sumOf(calls)) / (last.atMs - first.atMs);
}

export function sumOf(calls: readonly NodeCalls[]): number {
  return calls.reduce((sum, { counts }) => sum + counts.success + counts.failure + counts.timeout, 0);
}

export const isFromVisitors = ({ from }: NodeCalls): boolean => from === visitors;

/** Mean of a figure in the latest frames that have it. */
export function recentMean(
  { recent }: TrafficCounts,
  name: string,
  figure: 'latencyMs' | 'cpuPercent',
): number | undefined {
  const known = recent.flatMap(({ nodes }) => nodes.find((node) => node.name === name)?.[figure] ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
