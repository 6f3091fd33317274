import { isDeepStrictEqual } from 'node:util';
import { nameSetting } from '#contract/console/balancing-comparison.js';
import type { Conditions, RankedSetting, Ranking } from '#contract/console/balancing.js';

/** The limit of an experiment file, less the space for a number that tells equal names apart. */
const maxNameLength = 37;
const words = { eject: 'ejection', weight: 'weight' };

/** Names each of the conditions by its setting, and by the faults and the load in which it differs from the last. */
export function nameVariants(all: readonly Conditions[]): Map<Conditions, string> {
  const usual = listCircumstances(all.findLast(({ faults }) => faults.length > 0) ?? all.at(-1));
  const names = new Map<Conditions, string>();
  for (const conditions of all) {
    const parts = [
      ...(nameSetting(conditions, all, words) || 'no nginx').split(' + '),
      ...listCircumstances(conditions).filter((word) => !usual.includes(word)),
    ];
    while (parts.length > 1 && parts.join(', ').length > maxNameLength) parts.pop();
    const name = parts.join(', ');
    names.set(conditions, [...names.values()].includes(name) ? `${name} ${names.size + 1}` : name);
  }
  return names;
}

function listCircumstances(conditions: Conditions | undefined): string[] {
  const { faults = [], load } = conditions ?? {};
  return [
    faults.length === 0 ? 'no fault' : [...new Set(faults.map(({ verb }) => verb ?? 'fault'))].join(' and '),
    ...(load ? [load.scenario === 'order' ? 'orders' : 'reads', `rate ${load.rate}`] : []),
  ];
}

/** Asks for the best strategy under the faults of the ranking. */
export function writeQuestion(ranking: Ranking | undefined): string {
  const faults = ranking?.settings[0]?.conditions.faults.map(({ name, what }) => `${name}: ${what}`) ?? [];
  return `Which strategy copes best${faults.length > 0 ? ` with a fault (${faults.join(', ')})` : ''}?`;
}

/**
 * Writes an `answer` that begins with the screen's winners, and the expectations that they beat each loser again. A
 * report shows that answer only if its own run has met these expectations.
 */
export function writeAnswer(
  ranking: Ranking | undefined,
  names: ReadonlyMap<Conditions, string>,
  slowShare: object,
): { answer?: string; expectations: object[] } {
  const namesWith = (note: RankedSetting['note']): string[] =>
    (ranking?.settings ?? [])
      .filter((setting) => setting.note === note)
      .flatMap(
        ({ conditions }) => [...names].find(([other]) => isDeepStrictEqual(other, conditions))?.[1] ?? [],
      );
  const [winners, losers] = [namesWith('best').sort(), namesWith(undefined)];
  const worst = losers.at(-1);
  if (winners.length === 0 || worst === undefined) return { expectations: [] };
  const list = (write: (name: string) => string): string =>
    new Intl.ListFormat('en').format(winners.map(write));
  return {
    answer:
      `${list((name) => `“${name}”`)} ${winners.length > 1 ? 'win' : 'wins'}, with ` +
      `${list((name) => `{slow-share in ${name}}`)} slow or failed requests, against {slow-share in ${worst}} for “${worst}”.`,
    expectations: losers.map((loser) => ({
      ...slowShare,
      variant: winners,
      max: '1x',
      'relative-to': loser,
    })),
  };
}
