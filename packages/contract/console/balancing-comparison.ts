import {
  historyLimits,
  type BalancedInstance,
  type BalancingUpdate,
  type Conditions,
  type Figures,
  type Period,
} from './balancing.js';
import { sumOf } from './latencies.js';

/** Adds an event of the stream to the history that the page knows. */
export function joinUpdate(known: BalancingUpdate | undefined, next: BalancingUpdate): BalancingUpdate {
  if (known === undefined || next.isComplete) return next;
  const samples = known.samples.filter(({ atMs }) => atMs !== next.samples[0]?.atMs);
  const periods = known.periods.filter(({ number }) => number !== next.periods[0]?.number);
  return {
    ...next,
    ranking: next.ranking ?? known.ranking,
    samples: [...samples, ...next.samples].slice(-historyLimits.maxSamples),
    periods: [...periods, ...next.periods].slice(-historyLimits.maxPeriods),
  };
}

export function countHandled(spans: readonly Figures[], instances: readonly BalancedInstance[]): number {
  return sumOf(spans.flatMap(({ handled }) => instances.map(({ name }) => handled[name] ?? 0)));
}

/** Returns the share of an instance in the work of `all`, from 0 to 1. */
export function shareOf(
  spans: readonly Figures[],
  instance: BalancedInstance,
  all: readonly BalancedInstance[],
): number {
  return countHandled(spans, [instance]) / Math.max(1, countHandled(spans, all));
}

/** True if `strategy` is a hash, and no faulty instance has left the traffic. */
export function isSplitByHash(strategy: string | undefined, { faults, balancing }: Conditions): boolean {
  const isAbsent = faults.some(
    ({ verb }) => verb === 'kill' || verb === 'drain' || (verb === 'fail' && balancing?.eject),
  );
  return (strategy === 'ip-hash' || strategy === 'consistent-hash') && !isAbsent;
}

/** True if a hash sent everything to one instance, as it does for a single client. The figures are then luck. */
export function isOneClient(
  period: Figures & Pick<Period, 'conditions'>,
  instances: readonly BalancedInstance[],
): boolean {
  if (!isSplitByHash(period.conditions.strategy, period.conditions) || instances.length < 2) return false;
  return instances.some((instance) => shareOf([period], instance, instances) > 0.98);
}

/** Names a setting of the balancing by the parts in which it differs within `all`. */
export function nameSetting(
  conditions: Conditions,
  all: readonly Conditions[],
  words: { readonly eject: string; readonly weight: string },
): string {
  const listParts = ({ strategy, balancing }: Conditions): unknown[] => [
    strategy,
    balancing && `gRPC ${balancing.grpc}`,
    balancing?.eject && words.eject,
    balancing?.adaptive && 'adaptive',
    ...Object.entries(balancing?.weights ?? {}).map(([name, weight]) => `${name} ${words.weight} ${weight}`),
  ];
  const [strategy, grpc, ...others] = listParts(conditions).map(
    (part) => all.some((other) => !listParts(other).includes(part)) && part,
  );
  return [grpc ? strategy : conditions.strategy, grpc, ...others].filter(Boolean).join(' + ');
}

// The rest was released in 0.6.0, so added services may import it. The console ranks by rounds instead of periods.

/** Smaller differences also occur between two periods of the same strategy on a busy machine. */
const clearDifference = { share: 0.05, standardErrors: 3, meanFactor: 2, meanMs: 30 } as const;

export const badShareOf = ({ slow, failed, requests }: Period): number => (slow + failed) / requests;

/** Returns the periods that can be compared under the load and the faults of `period`. */
export function findRivals(
  period: Period,
  all: readonly Period[],
  instances: readonly BalancedInstance[],
): Period[] {
  const describe = ({ conditions: { stage, load, faults } }: Period): string =>
    JSON.stringify([stage, load, faults.map(({ name, what }) => name + what)]);
  return all.filter(
    (other) => !other.isShort && !isOneClient(other, instances) && describe(other) === describe(period),
  );
}

/** Returns the periods that no rival clearly beats. Returns no period if the rivals do not clearly differ. */
export function findBest(rivals: readonly Period[]): Period[] {
  const best = rivals.filter((period) => !rivals.some((other) => beats(other, period)));
  return best.length < rivals.length ? best : [];
}

/** Failures decide first, so that an instance that fails fast does not look good. */
function beats(period: Period, other: Period): boolean {
  if (JSON.stringify(period.conditions) === JSON.stringify(other.conditions)) return false;
  const { share, standardErrors, meanFactor, meanMs } = clearDifference;
  for (const figure of ['failed', 'slow'] as const) {
    const gain = other[figure] / other.requests - period[figure] / period.requests;
    const pooled = (period[figure] + other[figure]) / (period.requests + other.requests);
    const error = Math.sqrt(pooled * (1 - pooled) * (1 / period.requests + 1 / other.requests));
    if (Math.abs(gain) > Math.max(share, standardErrors * error)) return gain > 0;
  }
  return (other.meanMs ?? 0) > meanFactor * (period.meanMs ?? Infinity) + meanMs;
}
