/** The outcome of a race in words, for `balance compare` and for the balancing lab. */
import { whole } from '#rendering/figures.js';
import type { StrategyRow } from '../rows.js';
import { figureNames, type FigureName, type Gain } from '../rule/figures.js';
import { clearSignOf, isWithinMargin, marginOf, margins, orderOf, type Duel } from '../rule/judge.js';

export const list = new Intl.ListFormat('en');
export const ms = (value: number): string => (Math.abs(value) >= 100 ? whole(value) : value.toFixed(1));
export const percent = (share: number): string =>
  `${(100 * share).toFixed(share > 0 && share < 0.1 ? 1 : 0)} %`;

export const figureLabels: Readonly<Record<FigureName, string>> = {
  errors: 'errors',
  mean: 'mean latency',
  p99: 'p99 latency',
};
const amount = (name: FigureName, value: number): string =>
  name === 'errors' ? (100 * value).toFixed(1) : ms(value);
export const withUnit = (name: FigureName, value: number): string =>
  `${amount(name, value)} ${name === 'errors' ? '%' : 'ms'}`;

const isInformative = ({ low, rival }: Pick<Gain, 'low' | 'rival'>): boolean =>
  low > -20 * Math.max(rival, 0.01);

/** Such as `12.0 to 36.5 ms lower`. */
export function describeInterval(name: FigureName, { low, high, rival }: Gain): string {
  const unit = name === 'errors' ? 'points' : 'ms';
  // No figure falls below zero.
  const most = Math.min(high, rival);
  if (most < 0 && !isInformative({ low, rival })) return `at least ${amount(name, -most)} ${unit} higher`;
  if (!isInformative({ low, rival })) return 'too little data for an interval';
  if (low >= 0 && high >= rival) return `at least ${amount(name, low)} ${unit} lower`;
  if (low >= 0) return `${amount(name, low)} to ${amount(name, most)} ${unit} lower`;
  if (most <= 0) return `${amount(name, Math.abs(most))} to ${amount(name, -low)} ${unit} higher`;
  return `${amount(name, most)} ${unit} lower to ${amount(name, -low)} ${unit} higher`;
}

/** A line for each figure, the deciding figure first. Errors are left out if there were none. */
export function describeGains({ gains }: Duel, by: FigureName): string[] {
  const names = orderOf(by).filter(
    (name) => name !== 'errors' || gains.errors.rival + gains.errors.candidate > 0,
  );
  return names.map((name) => {
    const gain = gains[name];
    const sign = clearSignOf(name, gain);
    const remark =
      sign < 0 ? ', which is worse' : sign > 0 || !isInformative(gain) ? '' : ', no clear difference';
    const figures = `${withUnit(name, gain.candidate)} instead of ${withUnit(name, gain.rival)}`;
    return `${figureLabels[name]} ${figures} (${describeInterval(name, gain)}${remark})`;
  });
}

/** Like `describeGains`, but with the measured factor. A race ends as soon as an interval excludes zero, so its end says little. */
export function describeFactors({ gains }: Duel, by: FigureName): string[] {
  const names = orderOf(by).filter(
    (name) => name !== 'errors' || gains.errors.rival + gains.errors.candidate > 0,
  );
  return names.map((name) => {
    const { rival, candidate } = gains[name];
    const sign = clearSignOf(name, gains[name]);
    const factor =
      candidate > 0 && rival > 1.5 * candidate ? `${(rival / candidate).toFixed(1)} times lower, ` : '';
    const open =
      Math.abs(rival - candidate) > marginOf(name, rival) ? 'not proven in this run' : 'about the same';
    const remark = sign === 0 ? open : sign > 0 ? 'a proven gain' : 'a proven loss';
    return `${figureLabels[name]} ${withUnit(name, candidate)} instead of ${withUnit(name, rival)} (${factor}${remark})`;
  });
}

/** The first figure with a clear gain, such as `Mean latency falls from 250 to 63.0 ms.` */
export function describeMainGain({ gains }: Duel, by: FigureName): string {
  const name = orderOf(by).find((one) => clearSignOf(one, gains[one]) > 0) ?? by;
  const subject = { errors: 'Errors fall', mean: 'Mean latency falls', p99: 'The p99 latency falls' }[name];
  return `${subject} from ${amount(name, gains[name].rival)} to ${withUnit(name, gains[name].candidate)}.`;
}

/** Such as `0.2 points of errors, 2.0 ms of mean latency, or 9.5 ms of p99 latency`. */
export function describeMargins({
  errors,
  requests,
  meanMs,
  p99Ms,
}: Pick<StrategyRow, 'errors' | 'requests' | 'meanMs' | 'p99Ms'>): string {
  const latency = (name: 'mean' | 'p99', value: number): string => {
    const margin = marginOf(name, value);
    const share = margin > margins[name].floor ? ` (${percent(margins[name].share)})` : '';
    return `${ms(margin)} ms${share} of ${figureLabels[name]}`;
  };
  const points = amount('errors', marginOf('errors', errors / Math.max(1, requests)));
  return `${latency('mean', meanMs)}, ${latency('p99', p99Ms)}, or ${points} percentage points of errors`;
}

/** Names the candidate and the figure that leave the most room for a gain. */
export function describeOpenQuestion(
  rows: readonly Pick<StrategyRow, 'strategy' | 'duel'>[],
  baseline: string,
): string | undefined {
  const open = rows.flatMap(({ strategy, duel }) =>
    duel?.standing === 'open'
      ? figureNames
          .filter((name) => !isWithinMargin(name, duel.gains[name]))
          .map((name) => ({ strategy, name, gain: duel.gains[name] }))
      : [],
  );
  const lead = ({ name, gain }: (typeof open)[number]): number =>
    (gain.rival - gain.candidate) / marginOf(name, gain.rival);
  // A gain in errors matters most, even if noise gives a latency the larger lead.
  const savesErrors = (one: (typeof open)[number]): number => Number(one.name === 'errors' && lead(one) > 1);
  const [first] = open.sort((one, other) => savesErrors(other) - savesErrors(one) || lead(other) - lead(one));
  if (first === undefined) return undefined;
  const { strategy, name, gain } = first;
  const interval = isInformative(gain)
    ? `, and the true difference may be anything from ${describeInterval(name, gain)}`
    : '';
  return `${strategy} measured ${figureLabels[name]} of ${withUnit(name, gain.candidate)} against ${withUnit(name, gain.rival)} with ${baseline}${interval}.`;
}

export function describeStanding(
  { strategy, duel }: Pick<StrategyRow, 'strategy' | 'duel'>,
  winners: readonly string[],
): string {
  if (strategy === winners[0]) return '✓ best';
  if (duel === undefined) return 'baseline';
  return { better: 'better', worse: 'worse', level: 'no gain', open: 'unknown' }[duel.standing];
}
