import { beats, minRounds } from '#load/compare-rounds.js';
import type {
  ExpectationReport,
  ExperimentReport,
  ExperimentVerdict,
  FigureReport,
  Spread,
  TrialReport,
  VariantReport,
} from '#contract/console/experiment.js';
import { inChinese as invariantInChinese } from '#rendering/chinese-invariants.js';
import { hasManyErrors } from '#rendering/time-series.js';
import { formatFigure, formatSpread } from '#rendering/figure-text.js';
import { divide, evidenceOf, evidenceOfRounds, hadTime, type Evidence } from './evidence.js';
import type { Expectation, Experiment } from './file/experiment.js';
import { definitionOf, type Figure } from './figures/catalogue.js';
import { keyOf, labelOf } from './figures/figure.js';
import { wordsOfKey } from './figures/chinese-key.js';
import { joined, textsOfCheck, type Text, type Words } from './phrases.js';
import { say } from './result-phrases.js';

/** Beside a user's command, an outage of this length gets a warning, unless an expectation limits it. */
const longOutageMs = 5_000;
/** The limit of `run watch` without --max-outage. A failover of the database takes less than half of it. */
const defaultMaxOutageMs = 10_000;

interface Finding extends Pick<ExpectationReport, 'verdict' | 'reason'> {
  readonly observed: Text;
  /** The explanation that is appended to `observed` if the verdict is undecided although all trials are reliable. */
  readonly whyUndecided?: Words;
}

/** Compares the variants, and checks the expectations. */
export function judge(
  experiment: Experiment,
  variants: readonly VariantReport[],
): Pick<ExperimentReport, 'figures' | 'expectations' | 'longOutageMs' | 'verdict'> {
  const { figures, source } = experiment;
  const expectations = [...experiment.expectations, ...listExceededDefaults(experiment, variants)];
  const trialsOf = (name: string): readonly TrialReport[] =>
    variants.find((one) => one.name === name)?.trials ?? [];
  const ofFile = expectations.flatMap((expectation) =>
    expectation.variants.map((variant) => {
      const { observed, ...finding } = check(expectation, trialsOf(variant), trialsOf);
      return {
        ...textsOfCheck(describeExpectation(expectation), observed),
        line: source.lineOf(expectation.path),
        variant,
        ...finding,
        ...findFailedRounds(expectation, trialsOf(variant)),
      };
    }),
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

/**
 * Returns an expectation for each outage beyond the default limit, if a file with `command: required` has no limit of its
 * own. A shorter outage gets none, because a measurement that is only a lower bound would leave every limit undecided.
 */
function listExceededDefaults(
  { needsCommand, figures, expectations }: Experiment,
  [variant]: readonly VariantReport[],
): Expectation[] {
  const hasOwnLimit = expectations.some((one) => 'figure' in one && one.figure.figure === 'outage');
  if (!needsCommand || hasOwnLimit || variant === undefined) return [];
  const measured = variant.trials[0]?.figures ?? {};
  return figures
    .filter((one) => one.figure === 'outage' && (measured[keyOf(one)] ?? 0) > defaultMaxOutageMs)
    .map((figure) => ({
      kind: 'bounds',
      figure,
      min: undefined,
      max: defaultMaxOutageMs,
      path: [],
      variants: [variant.name],
    }));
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
  const isComparable = variants.length > 1 && variants.every(({ trials }) => trials.length >= minRounds);
  const winner = variants.find((variant, index) => {
    const own = evidenceOfRounds(figure, variant.trials).toHold;
    const beatsAll = proven.every(
      (other, at) => at === index || (better === 'lower' ? beats(own, other) : beats(other, own)),
    );
    return beatsAll && !isFlattered(figure, variant);
  });
  return {
    key: keyOf(figure),
    zh: { key: wordsOfKey(figure).zh },
    label: labelOf(title, figure),
    unit,
    ...(better !== undefined && { better }),
    spreads,
    ...(variants.some(({ trials }) => trials.some(isSpoiled)) && { isDoubtful: true }),
    winner: (isComparable && better !== undefined ? winner?.name : undefined) ?? null,
  };
}

export function describeExpectation(expectation: Expectation): Words {
  if (expectation.kind === 'invariants') return expectation.hold ? say.invariantsHold : say.invariantIsBroken;
  const key = wordsOfKey(expectation.figure);
  if (!('min' in expectation)) return say[expectation.kind](key, expectation.other);
  const { unit } = definitionOf(expectation.figure);
  const [min, max] = [expectation.min, expectation.max].map((value) =>
    value === undefined
      ? undefined
      : expectation.kind === 'ratio'
        ? String(value)
        : formatFigure(value, unit),
  );
  const limits =
    min === undefined ? say.atMost(max ?? '') : max === undefined ? say.atLeast(min) : say.between(min, max);
  return expectation.kind === 'ratio' ? say.ratio(key, limits, expectation.other) : say.bounds(key, limits);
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
    ? { verdict, observed: say.doubtful(observed), reason: 'doubtful' }
    : { verdict, observed: joined(observed, whyUndecided ?? '') };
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
    return { verdict, observed: say.unchecked };
  const [broken] = trials.flatMap(({ invariants }) => invariants?.broken ?? []);
  const hasEarlierDamage = trials.some(
    ({ invariants }) => invariants?.earlier !== undefined && !invariants.ok,
  );
  if (broken === undefined) return { verdict, observed: hasEarlierDamage ? say.noNewViolation : say.allHold };
  return {
    verdict,
    observed:
      !shouldHold && verdict === 'fails'
        ? say.allHoldOnce
        : say.broken({ en: broken, zh: invariantInChinese(broken.replace(/ \(found: .*/s, '')) }),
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
  const lack = minResponses === undefined ? say.unmeasured : say.fewResponses(minResponses);
  const unmeasured = { verdict: 'undecided', observed: lack } as const;
  if (expectation.kind === 'bounds') {
    const { min, max } = expectation;
    const measured = trials.filter(({ figures }) => typeof figures[keyOf(figure)] === 'number');
    const verdict = verdictOfRounds(trials.map((trial) => checkBounds(evidenceOf(figure, trial), min, max)));
    if (verdict !== 'fails' && measured.length < trials.length) return unmeasured;
    const observed = formatSpread(spreadOf(figure, measured), unit);
    return { verdict, observed, whyUndecided: say.unrecovered };
  }
  const [ownSpread, otherSpread] = [spreadOf(figure, trials), spreadOf(figure, others)];
  if (ownSpread === null || otherSpread === null) return unmeasured;
  const observed = say.against(formatSpread(ownSpread, unit), formatSpread(otherSpread, unit));
  const whyUndecided = say.withinSpread;
  const [own, other] = [evidenceOfRounds(figure, trials), evidenceOfRounds(figure, others)];
  if (expectation.kind === 'ratio') {
    const verdict = checkBounds(divide(own, other), expectation.min, expectation.max);
    const ratio = ownSpread.median / otherSpread.median;
    const times = Number.isFinite(ratio) ? `, ${formatFigure(ratio, 'factor')}` : '';
    return { verdict, observed: joined(observed, times), whyUndecided };
  }
  const [lower, higher] = expectation.kind === 'below' ? [own, other] : [other, own];
  if (lower.toHold.high < higher.toHold.low) return { verdict: 'holds', observed };
  return { verdict: lower.toFail.low >= higher.toFail.high ? 'fails' : 'undecided', observed, whyUndecided };
}
