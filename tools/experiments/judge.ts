import type {
  ExpectationReport,
  ExperimentReport,
  ExperimentVerdict,
  FigureReport,
  Spread,
  TrialReport,
  VariantReport,
} from '#contract/console/experiment.js';
import { hasManyErrors } from '#pictures/time-series.js';
import { formatFigure, formatSpread } from '#pictures/figure-text.js';
import { divide, evidenceOf, evidenceOfRounds, hadTime, type Evidence } from './evidence.js';
import type { Expectation, Experiment } from './file/experiment.js';
import { definitionOf, type Figure } from './figures/catalogue.js';
import { keyOf, labelOf } from './figures/figure.js';

/** Beside a user's command, an outage of this length gets a warning, unless an expectation limits it. */
const longOutageMs = 5_000;

interface Finding extends Pick<ExpectationReport, 'verdict' | 'observed' | 'reason'> {
  /** The explanation that is appended to `observed` if the verdict is undecided although all trials are reliable. */
  readonly whyUndecided?: string;
}

/** Compares the variants, and checks the expectations. */
export function judge(
  { figures, expectations, source }: Experiment,
  variants: readonly VariantReport[],
): Pick<ExperimentReport, 'figures' | 'expectations' | 'longOutageMs' | 'verdict'> {
  const trialsOf = (name: string): readonly TrialReport[] =>
    variants.find((one) => one.name === name)?.trials ?? [];
  const ofFile = expectations.flatMap((expectation) =>
    expectation.variants.map((variant) => ({
      text: describeExpectation(expectation),
      line: source.lineOf(expectation.path),
      variant,
      ...check(expectation, trialsOf(variant), trialsOf),
      ...findFailedRounds(expectation, trialsOf(variant)),
    })),
  );
  // The customers would notice the damage that such a file expects.
  const expectsDamage = expectations.some((one) =>
    one.kind === 'invariants'
      ? !one.hold
      : one.kind === 'bounds' && one.figure.figure === 'lost-orders' && one.max !== 0,
  );
  const ofCommand = variants.flatMap(({ name, trials: [trial] }) =>
    (trial?.command?.checks ?? [])
      .filter(({ code }) => !(expectsDamage && code === 'books'))
      .map((one) => ({ ...one, line: source.lineOf([]), variant: name })),
  );
  const checked = [...ofFile, ...ofCommand];
  const has = (verdict: ExperimentVerdict): boolean => checked.some((one) => one.verdict === verdict);
  const trials = variants.flatMap((variant) => variant.trials);
  // Without expectations, the figures themselves are the result. They include latencies, which any disturbance can
  // distort, so a single doubtful trial makes such a run undecided.
  const isOpen = checked.length === 0 ? isDoubtful(trials) : has('undecided') || !trials.every(isTested);
  return {
    figures: figures.map((figure) => compare(figure, variants)),
    expectations: checked,
    ...findLongOutage({ figures, expectations }, trials),
    verdict: has('fails') ? 'fails' : isOpen ? 'undecided' : 'holds',
  };
}

function findLongOutage(
  { figures, expectations }: Pick<Experiment, 'figures' | 'expectations'>,
  [trial]: readonly TrialReport[],
): Pick<ExperimentReport, 'longOutageMs'> {
  const limited = expectations.flatMap((one) => ('figure' in one ? keyOf(one.figure) : []));
  const keys = figures.filter(({ figure }) => figure === 'outage').map(keyOf);
  const longestMs = Math.max(...keys.map((key) => (limited.includes(key) ? 0 : (trial?.figures[key] ?? 0))));
  return trial?.command !== undefined && longestMs >= longOutageMs ? { longOutageMs: longestMs } : {};
}

const isDoubtful = (trials: readonly TrialReport[]): boolean =>
  trials.some(({ doubts }) => doubts.length > 0);

/** True if the timeline's steps took effect and enough requests were answered, even if the machine was slow. */
const isTested = ({ doubts, idleEstimates }: TrialReport): boolean =>
  doubts.length === 0 || idleEstimates !== undefined;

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
  const isSpoiled = ({ doubts, idleEstimates, figures }: TrialReport): boolean =>
    doubts.length > 0 && idleEstimates?.figures[keyOf(figure)]?.adjusted !== figures[keyOf(figure)];
  const spreads = variants.map(({ trials }): Spread | null => {
    const spread = spreadOf(figure, trials);
    return spread !== null && trials.some(isSpoiled) ? { ...spread, isDoubtful: true } : spread;
  });
  const proven = variants.map(({ trials }) => evidenceOfRounds(figure, trials).toHold);
  // One round has no spread, so any difference could be chance.
  const isComparable = variants.length > 1 && variants.every(({ trials }) => trials.length > 1);
  const winner = variants.find((variant, index) => {
    const { low, high } = evidenceOfRounds(figure, variant.trials).toHold;
    const beatsAll = proven.every(
      (other, at) => at === index || (better === 'lower' ? high < other.low : low > other.high),
    );
    return beatsAll && !isFlattered(figure, variant);
  });
  return {
    key: keyOf(figure),
    label: labelOf(title, figure),
    unit,
    ...(better !== undefined && { better }),
    spreads,
    ...(variants.some(({ trials }) => trials.some(isSpoiled)) && { isDoubtful: true }),
    winner: (isComparable && better !== undefined ? winner?.name : undefined) ?? null,
  };
}

export function describeExpectation(expectation: Expectation): string {
  if (expectation.kind === 'invariants')
    return expectation.hold ? 'the invariants hold' : 'an invariant is broken';
  const key = keyOf(expectation.figure);
  if (!('min' in expectation)) return `${key} is ${expectation.kind} that of ${expectation.other}`;
  const { unit } = definitionOf(expectation.figure);
  const isRatio = expectation.kind === 'ratio';
  const limit = (words: string, value: number | undefined): string[] =>
    value === undefined ? [] : [`${words} ${isRatio ? value : formatFigure(value, unit)}`];
  const limits = [...limit('at least', expectation.min), ...limit('at most', expectation.max)].join(' and ');
  return `${key} is ${limits}${isRatio ? ` times that of ${expectation.other}` : ''}`;
}

function check(
  expectation: Expectation,
  trials: readonly TrialReport[],
  trialsOf: (variant: string) => readonly TrialReport[],
): Finding {
  const others = 'other' in expectation ? trialsOf(expectation.other) : [];
  const { verdict, observed, whyUndecided } =
    expectation.kind === 'invariants'
      ? checkInvariants(expectation.hold, trials)
      : checkFigure(expectation, trials, others);
  if (verdict === 'fails' && expectation.kind === 'invariants')
    return { verdict, observed, reason: expectation.hold ? 'broken' : 'unbroken' };
  if (verdict !== 'undecided') return { verdict, observed };
  return isDoubtful([...trials, ...others])
    ? { verdict, observed: `${observed}, in a doubtful trial`, reason: 'doubtful' }
    : { verdict, observed: observed + (whyUndecided ?? '') };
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

/** An expectation must hold in every round, so one round that fails decides it. */
const verdictOfRounds = (verdicts: readonly ExperimentVerdict[]): ExperimentVerdict =>
  verdicts.includes('fails') ? 'fails' : verdicts.includes('undecided') ? 'undecided' : 'holds';

function checkInvariantsOfRound(shouldHold: boolean, trial: TrialReport): ExperimentVerdict {
  const { invariants, doubts, idleEstimates } = trial;
  if (invariants === null) return 'undecided';
  const isOk =
    invariants.ok || (shouldHold && invariants.earlier !== undefined && invariants.broken.length === 0);
  if (!isOk && !hadTime(trial) && invariants.violations?.every(({ isDeadline }) => isDeadline) === true)
    return 'undecided';
  if (isOk === shouldHold) return isTested(trial) ? 'holds' : 'undecided';
  // An unexpectedly broken invariant fails even a doubtful trial. If an invariant was expected to break but has held, a
  // slow machine may be the reason, so the trial fails only if it has no doubts or ran on schedule.
  return shouldHold || doubts.length === 0 || idleEstimates?.wasOnSchedule === true ? 'fails' : 'undecided';
}

function checkInvariants(shouldHold: boolean, trials: readonly TrialReport[]): Finding {
  const verdict = verdictOfRounds(trials.map((trial) => checkInvariantsOfRound(shouldHold, trial)));
  if (verdict !== 'fails' && trials.some(({ invariants }) => invariants === null))
    return { verdict, observed: 'the shop did not respond to the check' };
  const [broken] = trials.flatMap(({ invariants }) => invariants?.broken ?? []);
  const hasEarlierDamage = trials.some(
    ({ invariants }) => invariants?.earlier !== undefined && !invariants.ok,
  );
  if (broken === undefined) return { verdict, observed: hasEarlierDamage ? 'no new violation' : 'all hold' };
  return {
    verdict,
    observed: !shouldHold && verdict === 'fails' ? 'all hold in a round' : `broken: ${broken}`,
  };
}

function checkBounds({ toHold, toFail }: Evidence, min = -Infinity, max = Infinity): ExperimentVerdict {
  if (toFail.high < min || toFail.low > max) return 'fails';
  return toHold.low >= min && toHold.high <= max ? 'holds' : 'undecided';
}

function checkFigure(
  expectation: Exclude<Expectation, { kind: 'invariants' }>,
  trials: readonly TrialReport[],
  others: readonly TrialReport[],
): Finding {
  const { figure } = expectation;
  const { unit, minResponses } = definitionOf(figure);
  const lack = minResponses === undefined ? 'nothing to measure' : `fewer than ${minResponses} responses`;
  const unmeasured = { verdict: 'undecided', observed: `a round had ${lack}` } as const;
  if (expectation.kind === 'bounds') {
    const { min, max } = expectation;
    const measured = trials.filter(({ figures }) => typeof figures[keyOf(figure)] === 'number');
    const verdict = verdictOfRounds(trials.map((trial) => checkBounds(evidenceOf(figure, trial), min, max)));
    if (verdict !== 'fails' && measured.length < trials.length) return unmeasured;
    const observed = formatSpread(spreadOf(figure, measured), unit);
    return { verdict, observed, whyUndecided: ': the load ended before the recovery' };
  }
  const [ownSpread, otherSpread] = [spreadOf(figure, trials), spreadOf(figure, others)];
  if (ownSpread === null || otherSpread === null) return unmeasured;
  const observed = `${formatSpread(ownSpread, unit)} against ${formatSpread(otherSpread, unit)}`;
  const whyUndecided = ': the difference is within the spread';
  const [own, other] = [evidenceOfRounds(figure, trials), evidenceOfRounds(figure, others)];
  if (expectation.kind === 'ratio') {
    const verdict = checkBounds(divide(own, other), expectation.min, expectation.max);
    const ratio = ownSpread.median / otherSpread.median;
    const times = Number.isFinite(ratio) ? `, ${formatFigure(ratio, 'factor')}` : '';
    return { verdict, observed: observed + times, whyUndecided };
  }
  const [lower, higher] = expectation.kind === 'below' ? [own, other] : [other, own];
  if (lower.toHold.high < higher.toHold.low) return { verdict: 'holds', observed };
  return { verdict: lower.toFail.low >= higher.toFail.high ? 'fails' : 'undecided', observed, whyUndecided };
}
