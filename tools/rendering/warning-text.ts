import type { Doubt, ExperimentReport, TrialReport, Violation } from '#contract/console/experiment.js';
import { invariantNames } from '#contract/invariant-names.js';
import { formatMoney } from './money.js';

const maxShownDifferences = 3;
/** The invariants whose values are sums in minor units. */
export const sumsOfMoney: readonly string[] = [invariantNames.money, invariantNames.accountTotals];

/** The wording of the warnings. The console has a Chinese version. */
export const warningWords = {
  busy: (busy: number, trials: number, isUndecided: boolean): string =>
    `This machine was busy during ${trials === 1 ? 'the trial' : `${busy} of ${trials} trials`}, ` +
    'so the figures marked (?) may describe the machine instead of the shop.' +
    (isUndecided ? ' Stop other programs, and run the experiment again.' : ''),
  overloaded: (variants: string): string =>
    `The shop was overloaded before the first step in “${variants}”, so the figures show more than the timeline's effect. ` +
    'Lower the rate, or stop other programs.',
  longOutage: (seconds: string): string =>
    `Customers were not served for ${seconds} s. To fail on such an outage, set --max-outage.`,
  round: (round: number): string => `round ${round}`,
  doubt: ({ text }: Doubt): string => text,
  broken: (name: string): string => `Broken invariant: ${name}.`,
  values: ({ expected, actual, orders = 0 }: Violation): string =>
    ` Expected ${expected}, found ${actual}.` +
    (orders === 0 ? '' : ` It affects ${orders} ${orders === 1 ? 'order' : 'orders'}.`),
};

/**
 * Returns the warnings of all trials: the reasons to distrust a measurement (`doubts`), and the broken invariants. They
 * are listed even if none of the experiment's expectations checks them.
 */
export function listWarnings(
  {
    variants,
    rounds,
    verdict,
    longOutageMs,
  }: Pick<ExperimentReport, 'variants' | 'rounds' | 'verdict' | 'longOutageMs'>,
  words = warningWords,
): string[] {
  const isBusy = ({ doubts }: TrialReport): boolean => doubts.some(({ code }) => code === 'starved');
  const all = variants.flatMap(({ trials }) => trials);
  const busy = all.filter(isBusy).length;
  const ofTrials = variants.flatMap(({ name, trials }) =>
    trials.flatMap((trial, index) => {
      const where = [...(variants.length > 1 ? [name] : []), ...(rounds > 1 ? [words.round(index + 1)] : [])];
      // Omit the doubts that a busy machine has caused in this trial. `words.busy` reports them once for all trials.
      const doubts = trial.doubts.filter(
        ({ code }) => !isBusy(trial) || (code !== 'starved' && code !== 'load-late'),
      );
      return listTrialWarnings({ ...trial, doubts }, words).map((text) =>
        where.length === 0 ? text : `${where.join(', ')}: ${text}`,
      );
    }),
  );
  const overloaded = variants.filter(({ trials }) => trials.some((trial) => trial.wasOverloadedEarly));
  if (overloaded.length > 0)
    ofTrials.unshift(words.overloaded(overloaded.map(({ name }) => name).join('”, “')));
  if (longOutageMs !== undefined) ofTrials.unshift(words.longOutage((longOutageMs / 1_000).toFixed(1)));
  return busy === 0 ? ofTrials : [words.busy(busy, all.length, verdict === 'undecided'), ...ofTrials];
}

export function listTrialWarnings(
  { doubts, invariants, command }: Pick<TrialReport, 'doubts' | 'invariants' | 'command'>,
  words = warningWords,
): string[] {
  // Results that an earlier release has recorded lack `violations`, and have only a text for each broken invariant.
  const broken =
    invariants?.violations?.map((one) => words.broken(one.name) + words.values(shorten(one))) ??
    invariants?.broken.map((text) => words.broken(text.replace(/ \(found: .*/s, ''))) ??
    [];
  const differences = (command?.differences ?? []).slice(0, maxShownDifferences);
  return [
    ...doubts.map(words.doubt),
    ...broken,
    ...differences.map(({ text, route }) => `${route ? 'Wrong answer' : "Customers' records"}: ${text}.`),
    ...(command?.shapeChanges ?? []).map((text) => `Changed answer: ${text}.`),
  ];
}

/**
 * Makes a violation easier to read. If the expected and the actual value are integers, it writes them as money or with
 * thousands separators, and appends their difference. If the actual value lists several offending cases, it keeps only the first case.
 */
function shorten(violation: Violation): Violation {
  const { expected, actual } = violation;
  const [wanted, found] = [Number(expected), Number(actual)];
  if (!Number.isInteger(wanted) || !Number.isInteger(found))
    return { ...violation, actual: actual.replace(/: ([^;,]*)[;,].*/s, ' ($1, …)') };
  const isMoney = sumsOfMoney.some((name) => violation.name.endsWith(name));
  const format = isMoney ? formatMoney : (value: number): string => value.toLocaleString('en');
  const difference = (found >= wanted ? '+' : '') + format(found - wanted);
  return {
    ...violation,
    expected: format(wanted),
    actual: `${format(found)} (${difference})`,
  };
}
