import type {
  Doubt,
  ExpectationReport,
  ExperimentReport,
  FigureReport,
} from '#contract/console/experiment.js';
import { formatMedian } from '#rendering/figure-text.js';

export type JudgedReport = Omit<ExperimentReport, 'answer' | 'zh'>;

/** The name of a variant, or undefined in a report that has only one variant. */
type Variant = string | undefined;

const inVariant = (variant: Variant): string => (variant === undefined ? '' : ` in “${variant}”`);
const countOf = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
const affecting = (orders: number): string =>
  orders === 0 ? '' : `, which affects ${countOf(orders, 'order')}`;

/** Rewrites the text of a doubt (a reason to distrust a trial) as a clause that fits into another sentence. */
function clauseOf({ code, text }: Doubt): string {
  if (code === 'starved') return 'other programs kept this machine too busy';
  const sentences = text.replace(/\.$/, '').split(/\. (?=[A-Z])/);
  return sentences.map((one) => one.replace(/^[A-Z](?=[a-z ])/, (first) => first.toLowerCase())).join('; ');
}

/** The phrases from which `describeOutcome` builds its sentence. chinese-outcome.ts has the Chinese phrases. */
export const outcomeWords = {
  figure: ({ key }: FigureReport): string => key,
  value: (value: string, variant: string): string => value + inVariant(variant),
  list: (items: readonly string[]): string => new Intl.ListFormat('en').format(items),
  failed: ({ text, observed, reason }: ExpectationReport, variant: Variant): string =>
    `Failed${inVariant(variant)}: expected that ${text}, but ${reason === 'unbroken' ? '' : 'found '}${observed}`,
  broken: (name: string, orders: number, variant: Variant): string =>
    `Failed${inVariant(variant)}: the invariant “${name}” is broken${affecting(orders)}`,
  observed: ({ observed }: Pick<ExpectationReport, 'observed' | 'zh'>): string => observed,
  failedCommand: (cause: string, newVersions: readonly string[]): string =>
    `Failed${newVersions.length === 0 ? '' : ` with the new ${newVersions.join(', ')}`}: ${cause}`,
  brokenByCommand: (name: string, orders: number): string =>
    `the invariant “${name}” is broken${affecting(orders)}`,
  lostByCommand: (orders: number): string => `the shop lost ${countOf(orders, 'confirmed order')}`,
  noNewVersion: ' No new version was seen, so this verdict says nothing about a release.',
  changedShapes: (count: number): string => ` The answers have changed in ${countOf(count, 'field')}.`,
  moreFailed: (count: number): string => `; ${countOf(count, 'more check')} failed`,
  undecided: (check: ExpectationReport | undefined, variant: Variant): string =>
    `Undecided${check === undefined ? '' : ` whether ${check.text}`}${inVariant(variant)}`,
  because: (reason: Doubt | string): string => `: ${typeof reason === 'string' ? reason : clauseOf(reason)}`,
  won: (variant: string, figure: string, own: string, others: string): string =>
    `“${variant}” won on ${figure}, with ${own} against ${others}`,
  noWinner: (figure: string, values: string, rounds: number): string =>
    `${rounds === 1 ? 'One round names no winner' : 'No variant won'}: ${figure} was ${values}`,
  measured: (values: string, hasExpectations: boolean): string =>
    `${hasExpectations ? 'All expectations hold' : 'The experiment measured'}: ${values}`,
  lost: (orders: number, variant: Variant): string =>
    `; but${inVariant(variant)} the shop lost ${countOf(orders, 'confirmed order')}`,
  damaged: (orders: number, variant: Variant): string =>
    `; but${inVariant(variant)} an invariant is broken${affecting(orders)}`,
  unsettled:
    '; an invariant was broken at the end, but the shop may have lacked the time to finish its orders',
  nextSentence: '. ',
  fullStop: '.',
};
export type OutcomeWords = typeof outcomeWords;

/** If a report has only one variant, its summary sentence lists at most this many figures. */
const maxListedFigures = 4;

/** Returns a text that says which expectation failed, why the run is undecided, or which variant won. */
export function describeOutcome(report: JudgedReport, words: OutcomeWords): string {
  const [failed, ...more] = report.expectations.filter(({ verdict }) => verdict === 'fails');
  const parts =
    failed !== undefined
      ? [
          describeCause(report, words) ?? describeFailure(report, failed, words),
          more.length === 0 ? '' : words.moreFailed(more.length),
        ]
      : [
          (report.verdict === 'holds' ? describeFigures : describeUndecided)(report, words),
          describeDamage(report, words),
        ];
  return parts.join('') + words.fullStop;
}

const nameIn = ({ variants }: JudgedReport, variant: Variant): Variant =>
  variants.length > 1 ? variant : undefined;

/** Says what went wrong under a user's command, and in which version. Undefined if only a limit was exceeded. */
function describeCause({ variants, expectations }: JudgedReport, words: OutcomeWords): string | undefined {
  const { command, invariants, figures } = variants[0]?.trials[0] ?? {};
  if (command === undefined) return undefined;
  const failed = expectations.filter(({ verdict }) => verdict === 'fails');
  const checks = command.checks?.filter(({ code }) => failed.some((one) => one.code === code)) ?? [];
  const differences = checks.length === 0 ? [] : (command.differences ?? []);
  const lost = figures?.['lost-orders'] ?? 0;
  const [violation] = invariants?.violations ?? [];
  const observedBy = (check: (typeof checks)[number] | undefined): string | undefined =>
    check && words.observed(check);
  // A wrong answer names its route and its instance, whereas damage is only the consequence.
  const cause =
    (differences.find(({ route }) => route !== undefined) ?? differences[0])?.text ??
    observedBy(checks.find(({ code }) => code === 'routes')) ??
    (lost > 0
      ? words.lostByCommand(lost)
      : violation && words.brokenByCommand(violation.name, violation.orders ?? 0)) ??
    observedBy(checks[0]);
  return cause && words.failedCommand(cause, command.newVersions ?? []);
}

/** Returns the sentences that limit the pass of a user's command. */
export function describeReservations({ variants, verdict }: JudgedReport, words: OutcomeWords): string {
  const { newVersions, shapeChanges = [] } = variants[0]?.trials[0]?.command ?? {};
  if (verdict !== 'holds') return '';
  if (newVersions?.length === 0) return words.noNewVersion;
  return shapeChanges.length === 0 ? '' : words.changedShapes(shapeChanges.length);
}

function describeFailure(report: JudgedReport, check: ExpectationReport, words: OutcomeWords): string {
  const { trials = [] } = report.variants.find(({ name }) => name === check.variant) ?? {};
  const { invariants } = trials.find((trial) => trial.invariants?.ok === false) ?? {};
  const [violation] = invariants?.violations ?? [];
  const variant = nameIn(report, check.variant);
  return violation !== undefined && check.reason === 'broken'
    ? words.broken(violation.name, violation.orders ?? 0, variant)
    : words.failed(check, variant);
}

/** A winner is proven in spite of all doubts, so the winner comes before the question that remains open. */
function describeUndecided(report: JudgedReport, words: OutcomeWords): string {
  const hasWinner = report.figures.some(({ winner }) => winner !== null);
  return (
    (hasWinner ? describeFigures(report, words) + words.nextSentence : '') + describeDoubt(report, words)
  );
}

function describeDoubt(report: JudgedReport, words: OutcomeWords): string {
  const check = report.expectations.find(({ verdict }) => verdict === 'undecided');
  const doubts = report.variants.flatMap(({ name, trials }) =>
    trials.flatMap((trial) => trial.doubts.map((doubt) => ({ doubt, name }))),
  );
  // Prefer a doubt that is not about a slow machine, such as a fault that had no effect. Such a doubt invalidates the
  // whole run, whereas a slow machine affects only some expectations.
  const specific = doubts.find(({ doubt }) => !['starved', 'load-late', 'step-late'].includes(doubt.code));
  if (specific !== undefined)
    return words.undecided(undefined, nameIn(report, specific.name)) + words.because(specific.doubt);
  const { doubt } = doubts.find(({ name }) => name === check?.variant) ?? doubts[0] ?? {};
  if (doubt !== undefined && isUnsettled(report))
    return words.undecided(undefined, nameIn(report, check?.variant)) + words.because(doubt);
  const reason = check === undefined || check.reason === 'doubtful' ? doubt : words.observed(check);
  return (
    words.undecided(check, nameIn(report, check?.variant)) +
    (reason === undefined ? '' : words.because(reason))
  );
}

/** True if the open check has failed in a trial that has broken only invariants with a deadline. */
function isUnsettled({ expectations, variants }: JudgedReport): boolean {
  const check = expectations.find(({ verdict }) => verdict === 'undecided');
  const { trials = [] } = variants.find(({ name }) => name === check?.variant) ?? {};
  return (check?.failedRounds ?? []).some((round) => {
    const { ok, violations = [] } = trials[round - 1]?.invariants ?? {};
    return ok === false && violations.every(({ isDeadline }) => isDeadline);
  });
}

/** Mentions lost orders and broken invariants, because the variant with the best figures may have caused them. */
function describeDamage(report: JudgedReport, words: OutcomeWords): string {
  const { winner } = decisiveFigure(report) ?? {};
  const winnerFirst = report.variants.toSorted(
    (one, other) => Number(other.name === winner) - Number(one.name === winner),
  );
  for (const { name, trials } of winnerFirst) {
    const lost = Math.max(...trials.map(({ figures }) => figures['lost-orders'] ?? 0));
    const { invariants } = trials.find((trial) => trial.invariants?.ok === false) ?? {};
    if (lost > 0) return words.lost(lost, nameIn(report, name));
    if (invariants && isUnsettled(report)) return words.unsettled;
    if (invariants) return words.damaged(invariants.damagedOrders ?? 0, nameIn(report, name));
  }
  return '';
}

/** Returns the first figure with a winner, or else the first figure in which the variants differ. */
function decisiveFigure({ figures }: JudgedReport): FigureReport | undefined {
  const differs = ({ spreads }: FigureReport): boolean => new Set(spreads.map((one) => one?.median)).size > 1;
  return figures.find(({ winner }) => winner !== null) ?? figures.find(differs) ?? figures[0];
}

function describeFigures(report: JudgedReport, words: OutcomeWords): string {
  const { figures, variants, expectations, rounds } = report;
  const valueOf = ({ spreads, unit }: FigureReport, index: number): string =>
    formatMedian(spreads[index] ?? null, unit);
  const figure = decisiveFigure(report);
  if (variants.length === 1 || figure === undefined) {
    const values = figures.slice(0, maxListedFigures).map((one) => `${words.figure(one)} ${valueOf(one, 0)}`);
    return words.measured(words.list(values), expectations.length > 0);
  }
  const winner = variants.findIndex(({ name }) => name === figure.winner);
  const others = words.list(
    variants.flatMap(({ name }, index) =>
      index === winner ? [] : words.value(valueOf(figure, index), name),
    ),
  );
  return figure.winner === null
    ? words.noWinner(words.figure(figure), others, rounds)
    : words.won(figure.winner, words.figure(figure), valueOf(figure, winner), others);
}
