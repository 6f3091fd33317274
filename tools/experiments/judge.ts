import type {
  ExpectationReport,
  ExperimentReport,
  ExperimentVerdict,
  FigureReport,
  Spread,
  TrialReport,
  VariantReport,
} from '#contract/console/experiment.js';
import { hasManyErrors } from '#pictures/course.js';
import { formatFigure, formatSpread } from '#pictures/figure-text.js';
import type { Expectation, Experiment } from './file/experiment.js';
import { definitionOf } from './figures/catalogue.js';
import { keyOf, labelOf, type Figure } from './figures/figure.js';

type Finding = Pick<ExpectationReport, 'verdict' | 'observed'>;

/** Compares the variants, and checks the expectations. */
export function judge(
  { figures, expectations, source }: Experiment,
  variants: readonly VariantReport[],
): Pick<ExperimentReport, 'figures' | 'expectations' | 'verdict'> {
  const trialsOf = (name: string): readonly TrialReport[] =>
    variants.find((one) => one.name === name)?.trials ?? [];
  const checked = expectations.flatMap((expectation) =>
    expectation.variants.map((variant) => ({
      text: describe(expectation),
      line: source.lineOf(expectation.path),
      variant,
      ...check(expectation, trialsOf(variant), trialsOf),
      ...findFailedRounds(expectation, trialsOf(variant)),
    })),
  );
  const has = (verdict: ExperimentVerdict): boolean => checked.some((one) => one.verdict === verdict);
  const isOpen = has('undecided') || variants.some(({ trials }) => isDoubtful(trials));
  return {
    figures: figures.map((figure) => compare(figure, variants)),
    expectations: checked,
    verdict: has('fails') ? 'fails' : isOpen ? 'undecided' : 'holds',
  };
}

const isDoubtful = (trials: readonly TrialReport[]): boolean =>
  trials.some(({ doubts }) => doubts.length > 0);

function spreadOf(figure: Figure, trials: readonly TrialReport[]): Spread | null {
  const values = trials
    .flatMap(({ figures }) => figures[keyOf(figure)] ?? [])
    .sort((one, other) => one - other);
  if (values.length === 0 || values.length < trials.length) return null;
  const at = (index: number): number => values.at(index) ?? 0;
  const middle = (values.length - 1) / 2;
  const isLowerBound = trials.some(({ lowerBounds }) => lowerBounds?.includes(keyOf(figure)));
  const median = (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2;
  return { median, min: at(0), max: at(-1), ...(isLowerBound && { isLowerBound }) };
}

/** The highest value that a round may have had. */
const ceilingOf = ({ max, isLowerBound }: Spread): number => (isLowerBound ? Infinity : max);

/** A variant must not win in latency by failing. */
function isFlattered(figure: Figure, { trials }: VariantReport): boolean {
  const { fromMs = 0, toMs = Infinity } = figure.during ?? {};
  return (
    definitionOf(figure).omitsErrors === true &&
    trials.some(({ course }) =>
      hasManyErrors(course, Math.floor(fromMs / course.binMs), Math.ceil(toMs / course.binMs)),
    )
  );
}

function compare(figure: Figure, variants: readonly VariantReport[]): FigureReport {
  const { title, unit, better } = definitionOf(figure);
  const spreads = variants.map(({ trials }) => spreadOf(figure, trials));
  // One round has no spread, so any difference could be chance.
  const isComparable =
    variants.length > 1 && variants.every(({ trials }) => trials.length > 1 && !isDoubtful(trials));
  const beats = (one: Spread | null | undefined, other: Spread | null): boolean =>
    one !== null &&
    one !== undefined &&
    other !== null &&
    (better === 'lower' ? ceilingOf(one) < other.min : one.min > ceilingOf(other));
  const winner = variants.find(
    (variant, index) =>
      !isFlattered(figure, variant) &&
      spreads.every((other, at) => at === index || beats(spreads[index], other)),
  );
  return {
    key: keyOf(figure),
    label: labelOf(title, figure),
    unit,
    ...(better !== undefined && { better }),
    spreads,
    winner: (isComparable && better !== undefined ? winner?.name : undefined) ?? null,
  };
}

function describe(expectation: Expectation): string {
  if (expectation.kind === 'invariants')
    return expectation.hold ? 'the invariants hold' : 'an invariant is broken';
  const key = keyOf(expectation.figure);
  if (expectation.kind !== 'bounds') return `${key} is ${expectation.kind} that of ${expectation.other}`;
  const { unit } = definitionOf(expectation.figure);
  const limit = (words: string, value: number | undefined): string[] =>
    value === undefined ? [] : [`${words} ${formatFigure(value, unit)}`];
  return `${key} is ${[...limit('at least', expectation.min), ...limit('at most', expectation.max)].join(' and ')}`;
}

function check(
  expectation: Expectation,
  trials: readonly TrialReport[],
  trialsOf: (variant: string) => readonly TrialReport[],
): Finding {
  const others = 'other' in expectation ? trialsOf(expectation.other) : [];
  const found =
    expectation.kind === 'invariants'
      ? checkInvariants(expectation.hold, trials)
      : checkFigure(expectation, trials, others);
  if (!isDoubtful([...trials, ...others]) || (found.verdict === 'fails' && isDamage(expectation, trials)))
    return found;
  return { verdict: 'undecided', observed: `${found.observed}, in a doubtful trial` };
}

function findFailedRounds(
  expectation: Expectation,
  trials: readonly TrialReport[],
): Pick<ExpectationReport, 'failedRounds'> {
  if ('other' in expectation) return {};
  const breaks = (trial: TrialReport): boolean =>
    check(expectation, [{ ...trial, doubts: [] }], () => []).verdict === 'fails';
  const failedRounds = trials.flatMap((trial, index) => (breaks(trial) ? index + 1 : []));
  return failedRounds.length === 0 ? {} : { failedRounds };
}

/** The invariants that only set a deadline, such as `no order is PENDING for more than 30 s`. */
const deadlineInvariant = / for more than [\d.]+ s\b/;

/** Lost money and lost orders are facts in any trial. Unfinished work is not, on a machine that had no time for it. */
function isDamage(expectation: Expectation, trials: readonly TrialReport[]): boolean {
  return trials.some(({ figures, invariants, doubts }) => {
    const hadTime = doubts.every(({ code }) => code !== 'starved');
    if (expectation.kind === 'invariants')
      return (
        expectation.hold && invariants?.broken.some((law) => hadTime || !deadlineInvariant.test(law)) === true
      );
    if (expectation.kind !== 'bounds') return false;
    const { figure, max = Infinity } = expectation;
    const isFact =
      figure.figure === 'lost-orders' ||
      figure.figure === 'double-charges' ||
      (figure.figure === 'half-done-orders' && hadTime);
    return isFact && (figures[keyOf(figure)] ?? 0) > max;
  });
}

function checkInvariants(shouldHold: boolean, trials: readonly TrialReport[]): Finding {
  const [broken] = trials.flatMap(({ invariants }) => invariants?.broken ?? []);
  const observed = broken === undefined ? 'all hold' : `broken: ${broken}`;
  if (trials.some(({ invariants }) => invariants?.ok === !shouldHold))
    return {
      verdict: 'fails',
      observed: shouldHold || broken === undefined ? observed : 'all hold in a round',
    };
  if (trials.some(({ invariants }) => invariants === null))
    return { verdict: 'undecided', observed: 'the shop did not respond to the check' };
  return { verdict: 'holds', observed };
}

function checkFigure(
  expectation: Exclude<Expectation, { kind: 'invariants' }>,
  trials: readonly TrialReport[],
  others: readonly TrialReport[],
): Finding {
  const { figure } = expectation;
  const { unit } = definitionOf(figure);
  const unmeasured = { verdict: 'undecided', observed: 'a round had nothing to measure' } as const;
  if (expectation.kind === 'bounds') {
    const { min = -Infinity, max = Infinity } = expectation;
    const measured = trials.filter(({ figures }) => typeof figures[keyOf(figure)] === 'number');
    const spread = spreadOf(figure, measured);
    const observed = formatSpread(spread, unit);
    const rounds = measured.flatMap((trial) => spreadOf(figure, [trial]) ?? []);
    if (rounds.some((round) => ceilingOf(round) < min || round.max > max))
      return { verdict: 'fails', observed };
    if (measured.length < trials.length) return unmeasured;
    if (rounds.every((round) => round.min >= min && ceilingOf(round) <= max))
      return { verdict: 'holds', observed };
    return { verdict: 'undecided', observed: `${observed}: the load ended before the recovery` };
  }
  const [own, other] = [spreadOf(figure, trials), spreadOf(figure, others)];
  if (own === null || other === null) return unmeasured;
  const observed = `${formatSpread(own, unit)} against ${formatSpread(other, unit)}`;
  const [lower, higher] = expectation.kind === 'below' ? [own, other] : [other, own];
  if (ceilingOf(lower) < higher.min) return { verdict: 'holds', observed };
  if (lower.min >= ceilingOf(higher)) return { verdict: 'fails', observed };
  return { verdict: 'undecided', observed: `${observed}: the difference is within the spread` };
}
