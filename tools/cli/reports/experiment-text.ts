import type {
  ExpectationReport,
  ExperimentReport,
  ExperimentVerdict,
  FigureReport,
  TrialReport,
} from '#contract/console/experiment.js';
import { formatOffset } from '#input/clock-offset.js';
import { formatCapacity } from '#rendering/capacity.js';
import { listHits, type CaseLanguage } from '#rendering/case-text.js';
import { hasManyErrors } from '#rendering/time-series.js';
import { doubtMark, formatFigure, formatSpread } from '#rendering/figure-text.js';
import { listWarnings } from '#rendering/warning-text.js';
import { wrap } from '#protocols/trace/diagram/wrap.js';
import { alignColumns, renderTable } from '#rendering/text-table.js';
import { describeCase, describeKeptShop } from './case-report.js';
import { listCommandNotes, listGaps, listVersionRows, versionsHeader, versionsNote } from './command-text.js';

export const verdictSigns: Readonly<Record<ExperimentVerdict, string>> = {
  holds: '✓',
  fails: '✗',
  undecided: '?',
};

/** True if the expectations hold, but a long outage forbids the green check. */
export const isWarning = ({ verdict, longOutageMs }: ExperimentReport): boolean =>
  verdict === 'holds' && longOutageMs !== undefined;
export const signOf = (report: ExperimentReport): string =>
  isWarning(report) ? '!' : verdictSigns[report.verdict];

/** With more variants, each gets a line instead of a column. */
const maxColumns = 3;
const aboutWidth = 100;

export function describeExperiment(report: ExperimentReport, language: CaseLanguage = 'en'): string {
  const { question, answer, about, expectations, variants } = report;
  const checked = expectations.map((one) => [
    `${verdictSigns[one.verdict]} ${variants.length > 1 ? `${one.variant}: ` : ''}${one.text}`,
    describeObserved(one, report),
  ]);
  const versions = listVersionRows(report);
  const parts = [
    [question, `${signOf(report)} ${answer}`],
    ...describeCase(report, language),
    about?.split('\n').flatMap((paragraph) => wrap(paragraph, aboutWidth)) ?? [],
    listWarnings(report).map((text) => `! ${text}`),
    [...describeFigures(report), ...listNotes(report)],
    versions.length === 0 ? [] : [renderTable(versionsHeader, versions), '', versionsNote],
    describeFailures(report),
    alignColumns(checked),
    [`${signOf(report)} ${describeVerdict(report)}`],
    describeKeptShop(report, language),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

export function describeObserved(
  { observed, failedRounds = [] }: ExpectationReport,
  { rounds }: ExperimentReport,
): string {
  // Remove the "(found: …)" part of a broken invariant, because the report's warnings already show those values.
  const found = observed.replace(/ \(found: .*\)/s, '');
  if (rounds === 1 || failedRounds.length === 0) return found;
  return `${found}; not met in ${failedRounds.length === 1 ? 'round' : 'rounds'} ${failedRounds.join(', ')}`;
}

function describeFigures({ figures, variants }: ExperimentReport): string[] {
  const names = variants.map(({ name }) => name);
  const cellsOf = ({ spreads, unit, winner }: FigureReport): string[] =>
    spreads.map(
      (spread, index) =>
        `${names[index] === winner ? '★ ' : ''}${formatSpread(spread, unit)}${doubtMark(spread)}`,
    );
  if (names.length <= maxColumns) {
    const header = ['', ...(names.length === 1 ? ['value'] : names)];
    return [
      renderTable(
        header,
        figures.map((figure) => [labelOf(figure), ...cellsOf(figure)]),
      ),
      '',
    ];
  }
  const tables = Array.from({ length: Math.ceil(figures.length / maxColumns) }, (_, index) =>
    figures.slice(index * maxColumns, (index + 1) * maxColumns),
  );
  return tables.flatMap((some) => {
    const rows = names.map((name, index) => [name, ...some.map((figure) => cellsOf(figure)[index] ?? '')]);
    return [renderTable(['', ...some.map(labelOf)], rows), ''];
  });
}

export function labelOf({ key, label = key }: FigureReport): string {
  return label;
}

/** Explains the reasons of the load tester that are no status. */
const reasonTexts: Readonly<Record<string, string>> = {
  202: '202 still pending',
  timeout: 'no response in time',
  lost: 'connection lost',
  connect: 'no connection',
  'not-sent': 'no connection in time',
  unreadable: 'invalid response',
};

/** Why the requests of these trials did not succeed, the most frequent reason first. */
export function listFailures(
  trials: readonly TrialReport[],
): { reason: string; final: number; retried: number }[] {
  const sums = new Map<string, { final: number; retried: number }>();
  for (const [reason, { final, retried }] of trials.flatMap(({ failures = {} }) =>
    Object.entries(failures),
  )) {
    const sum = sums.get(reason) ?? { final: 0, retried: 0 };
    sums.set(reason, { final: sum.final + final, retried: sum.retried + retried });
  }
  return [...sums]
    .map(([reason, sum]) => ({ reason: reasonTexts[reason] ?? reason, ...sum }))
    .sort((one, other) => other.final + other.retried - one.final - one.retried);
}

function describeFailures({ variants, rounds }: ExperimentReport): string[] {
  const rows = variants.flatMap(({ name, trials }) =>
    listFailures(trials).map(({ reason, final, retried }) => [
      variants.length > 1 ? `${name}: ${reason}` : reason,
      ...[final, retried].map((count) => formatFigure(count, 'count')),
    ]),
  );
  const header = [rounds > 1 ? 'Failures in all rounds' : 'Failures', 'requests', 'retried attempts'];
  const columns = rows.some(([, , retried]) => retried !== '0') ? 3 : 2;
  return rows.length === 0
    ? []
    : [
        renderTable(
          header.slice(0, columns),
          rows.map((row) => row.slice(0, columns)),
        ),
      ];
}

/** Notes that a reader needs beside the figures. */
export function listNotes(report: ExperimentReport): string[] {
  const { capacity, variants, figures } = report;
  const hasErrors = variants.some(({ trials }) =>
    trials.some(({ course }) => hasManyErrors(course, 0, Infinity)),
  );
  const hasHarm = variants.some(({ trials }) => trials.some(({ course }) => course.lost ?? course.damaged));
  const isCutOff = figures.some(({ spreads }) => spreads.some((spread) => spread?.isLowerBound));
  return [
    ...(listCommandNotes(report) ?? [describeMethod(report)]),
    ...listHits(report, 'en'),
    ...(hasErrors
      ? ['Latencies leave out errors and timeouts, so a variant that fails often can look fast.']
      : []),
    ...(figures.some(({ isDoubtful }) => isDoubtful)
      ? ['(?) marks the values that a doubtful trial may have changed.']
      : []),
    ...(hasErrors && figures.some(({ key }) => key.startsWith('share of'))
      ? ['A share counts all responses of an instance, including its errors.']
      : []),
    ...(hasHarm
      ? [
          'Orders that were later lost or damaged count as successes, since their customers saw a confirmation.',
        ]
      : []),
    ...(isCutOff && listGaps(report).length === 0
      ? ['≥ means that the shop had not recovered when the load ended.']
      : []),
    ...(capacity
      ? [`Rates in % refer to a capacity of ${formatCapacity(capacity)}. Bottleneck: ${capacity.bottleneck}.`]
      : []),
    ...listSentences(report, 'machines'),
    ...listSentences(report, 'versions'),
    ...listClocks(report),
    ...variants.flatMap(({ name, trials: [trial] }) =>
      trial?.capacity
        ? `Capacity${variants.length > 1 ? ` of ${name}` : ''}: ${formatCapacity(trial.capacity)}. Bottleneck: ${trial.capacity.bottleneck}.`
        : [],
    ),
  ];
}

/** The offsets that the processes really had. */
function listClocks({ variants }: ExperimentReport): string[] {
  const marks = variants.flatMap(({ trials }) => trials.flatMap(({ course }) => course.marks));
  const offsets = marks.flatMap(({ offsetsMs = {} }) => Object.entries(offsetsMs));
  const texts = new Set(offsets.map(([name, offsetMs]) => `${name} ${formatOffset(offsetMs)}`));
  return texts.size === 0 ? [] : [`Clocks, as the processes reported them: ${[...texts].join(', ')}.`];
}

/**
 * Returns the sentences that describe the CPU quotas (`machines`) or the `versions` of the variants. If all variants
 * have the same sentence, it is returned once. Otherwise each sentence names its variant.
 */
function listSentences({ variants }: ExperimentReport, subject: 'machines' | 'versions'): string[] {
  const texts = variants.map(({ trials: [trial] }) => trial?.[subject]);
  if (new Set(texts).size === 1) return texts[0] === undefined ? [] : [texts[0]];
  return variants.flatMap(({ name }, index) => texts[index]?.replace(':', ` of ${name}:`) ?? []);
}

function describeMethod({ rounds, variants }: ExperimentReport): string {
  const comparison = variants.length > 1;
  if (rounds === 1) return comparison ? 'One round, so a small difference may be chance.' : 'One round.';
  const spread = `Median of ${rounds} rounds, with the lowest and the highest.`;
  return comparison ? `${spread} ★ marks a value that beats every other variant in all rounds.` : spread;
}

export function describeVerdict(report: ExperimentReport): string {
  const { verdict, expectations } = report;
  if (isWarning(report)) return 'All expectations hold, but the shop had a long outage.';
  const count = (wanted: ExperimentVerdict): number =>
    expectations.filter((one) => one.verdict === wanted).length;
  if (verdict === 'holds')
    return expectations.length === 0
      ? 'The experiment ran. It has no expectations.'
      : 'All expectations hold.';
  if (verdict === 'fails')
    return `${count('fails')} of ${expectations.length} checks ${count('fails') === 1 ? 'fails' : 'fail'}.`;
  return count('undecided') === 0
    ? 'Undecided: a trial did not go as planned.'
    : `Undecided: ${count('undecided')} of ${expectations.length} checks ${count('undecided') === 1 ? 'has' : 'have'} no conclusion.`;
}
