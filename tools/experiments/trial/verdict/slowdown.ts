/** Finds a new version that is severely slower than the former one. docs/reference/watch.md states these limits. */
import { isCandidate, type Evidence, type Version } from './evidence.js';

export interface Slowdown {
  /** The slow version. Undefined if only the customers' latency shows the slowdown. */
  readonly version: Version | undefined;
  readonly ms: number;
  readonly formerMs: number;
  /** False while the slowdown is so young that a cold start or a busy moment can explain it. */
  readonly isLasting: boolean;
}

/** Both must be exceeded: a factor alone would condemn 2 ms against 10 ms, and a difference alone a slow machine. */
const severe = { factor: 3, addedMs: 200 } as const;
/** A slowdown lasts if it shows in this many periods in a row. */
const lastingPeriods = 4;
const periodMs = 5_000;
const minRequestsPerPeriod = 5;

type Comparison = Pick<Slowdown, 'ms' | 'formerMs'>;

/** Orders are also compared alone, because a service's many quick reads would dilute their latency. */
const tallies = [
  { count: 'orders', sumMs: 'orderDurationMs' },
  { count: 'requests', sumMs: 'durationMs' },
] as const;

const isSevere = ({ ms, formerMs }: Comparison): boolean =>
  ms > formerMs * severe.factor && ms > formerMs + severe.addedMs;

export function findSlowdown(evidence: Evidence): Slowdown | undefined {
  const { versions = [], command } = evidence;
  const candidates = versions.filter(isCandidate);
  if (candidates.length === 0) return undefined;
  const besideFormer = candidates.flatMap((version) => {
    const former = versions.find((one) => one.service === version.service && !isCandidate(one));
    if (former === undefined) return [];
    return tallies.flatMap((tally) => judge(version, compareVersions(version, former, tally, command.toMs)));
  });
  const ofCustomers = evidence.load.plan.kinds.flatMap((_, kind) =>
    judge(undefined, compareWithBefore(evidence, kind)),
  );
  const found = [...besideFormer, ...ofCustomers];
  return found.find(({ isLasting }) => isLasting) ?? found[0];
}

/** @param periods the latest period first */
function judge(version: Version | undefined, periods: readonly Comparison[]): Slowdown[] {
  const [latest] = periods;
  if (latest === undefined || !isSevere(latest)) return [];
  const isLasting = periods.length >= lastingPeriods && periods.slice(0, lastingPeriods).every(isSevere);
  return [{ version, ...latest, isLasting }];
}

/**
 * Compares the mean latencies of two versions in the same periods, so that a busy machine affects both. A period grows
 * until both have enough requests in it.
 */
function compareVersions(
  version: Version,
  former: Version,
  { count, sumMs }: (typeof tallies)[number],
  sinceMs: number,
): Comparison[] {
  const formerAt = new Map(former.orderCounts?.map((reading) => [reading.atMs, reading]));
  const readings = (version.orderCounts ?? []).flatMap((own) => {
    const other = formerAt.get(own.atMs);
    const [ownMs, otherMs] = [own[sumMs], other?.[sumMs]];
    if (own.atMs < sinceMs || other === undefined || ownMs === undefined || otherMs === undefined) return [];
    return { own, other, ownMs, otherMs };
  });
  const periods: Comparison[] = [];
  let end = readings.at(-1);
  for (const start of readings.toReversed()) {
    if (end === undefined || end.own.atMs - start.own.atMs < periodMs) continue;
    const requests = end.own[count] - start.own[count];
    const formerRequests = end.other[count] - start.other[count];
    if (Math.min(requests, formerRequests) < minRequestsPerPeriod) continue;
    periods.push({
      ms: (end.ownMs - start.ownMs) / requests,
      formerMs: (end.otherMs - start.otherMs) / formerRequests,
    });
    end = start;
  }
  return periods;
}

/**
 * Compares the fastest tenth of each period with the median before the command. A busy machine, or the test shoppers, delay
 * many requests, but a slow version delays even the fastest ones.
 */
function compareWithBefore({ load, command, nowMs }: Evidence, kind: number): Comparison[] {
  const served = load.requests.filter((one) => one.kind === kind && one.outcome === 'success');
  const latenciesIn = (fromMs: number, toMs: number): number[] =>
    served
      .filter(({ doneMs }) => doneMs > fromMs && doneMs <= toMs)
      .map(({ dueMs, doneMs }) => doneMs - dueMs)
      .sort((one, other) => one - other);
  const before = latenciesIn(-Infinity, command.fromMs);
  if (before.length < minRequestsPerPeriod) return [];
  const formerMs = before[Math.floor(before.length / 2)] ?? 0;
  const periods: Comparison[] = [];
  for (let toMs = nowMs; toMs > command.toMs && periods.length < lastingPeriods; toMs -= periodMs) {
    const latencies = latenciesIn(Math.max(command.toMs, toMs - periodMs), toMs);
    if (latencies.length < minRequestsPerPeriod) break;
    periods.push({ ms: latencies[Math.floor(latencies.length / 10)] ?? 0, formerMs });
  }
  return periods;
}
