import { badShareOf, findBest, findRivals } from '#contract/console/balancing-comparison.js';
import type { Conditions, Period } from '#contract/console/balancing.js';

/** The limit of an experiment file. */
const maxNameLength = 40;

interface Instance {
  readonly name: string;
  readonly service: string;
}

/** Names a period by its number, its strategy, and the conditions that distinguish it within `all`. */
export function nameVariant({ number, conditions }: Period, all: readonly Period[]): string {
  const differences = listWords(conditions).filter((word) =>
    all.some((other) => !listWords(other.conditions).includes(word)),
  );
  const words = [`${number} ${conditions.strategy ?? 'no nginx'}`, ...new Set(differences)];
  while (words.join(', ').length > maxNameLength) words.pop();
  return words.join(', ');
}

function listWords({ faults, balancing, load }: Conditions): string[] {
  return [
    ...faults.map(({ verb }) => verb),
    balancing?.eject && 'ejection',
    balancing?.grpc !== 'round-robin' && balancing?.grpc,
    ...Object.values(balancing?.weights ?? {}).map((weight) => `weight ${weight}`),
    load?.scenario === 'order' && 'orders',
    load && `rate ${load.rate}`,
  ].filter((word) => typeof word === 'string');
}

/**
 * Writes an `answer` that compares the screen's latest winner with its worst rival, by the figures of the new run.
 * Returns undefined if the screen has named no winner.
 */
export function writeAnswer(periods: readonly Period[], instances: readonly Instance[]): string | undefined {
  const nameOf = (period: Period): string => nameVariant(period, periods);
  for (const period of periods.toReversed()) {
    const faulty = instances.find(({ name }) => name === period.conditions.faults[0]?.name);
    const balanced = instances
      .filter(({ service }) => service === (faulty?.service ?? 'inventory'))
      .map(({ name, service }) => ({ name, service, inFlight: 0 }));
    const rivals = findRivals(period, periods, balanced).sort(
      (left, right) => badShareOf(left) - badShareOf(right),
    );
    const winners = findBest(rivals).map(nameOf);
    const [best] = winners;
    const worst = rivals.map(nameOf).findLast((name) => !winners.includes(name));
    if (best === undefined || worst === undefined) continue;
    return (
      `On the screen: ${winners.map((name) => `“${name}”`).join(' and ')}. In this run, “${best}” had ` +
      `{slow-share in ${best}} slow or failed requests and a mean latency of {mean in ${best}}, against ` +
      `{slow-share in ${worst}} and {mean in ${worst}} for “${worst}”.`
    );
  }
  return undefined;
}
