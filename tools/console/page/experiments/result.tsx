import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ExperimentReport, FigureReport } from '#contract/console/experiment.js';
import type { RunSummary } from '#contract/console/runs.js';
import { formatCapacity } from '#rendering/capacity.js';
import { listHits } from '#rendering/case-text.js';
import { limitsInChinese } from '#rendering/chinese-details.js';
import { doubtMark, formatMedian, formatRange } from '#rendering/figure-text.js';
import { notableRounds } from '#rendering/notable-rounds.js';
import { listWarnings } from '#rendering/warning-text.js';
import { language } from '../shell/language.js';
import { CustomerCase } from './customer-case.js';
import { Phrase } from './phrase.js';
import { reportWords } from './report-words.js';
import { texts } from './texts.js';
import { TimeSeriesPlots, Warnings } from './trial.js';

interface ReportProps {
  readonly report: ExperimentReport;
}

const signs = { holds: '✓', fails: '✗', undecided: '?' } as const;

/** Shows an experiment's result: the answer to its question, the measured figures, and which expectations were met. */
export function Result({ run, report }: ReportProps & { readonly run: RunSummary }): JSX.Element {
  const t = texts();
  const { verdict, rounds, expectations } = report;
  return (
    <>
      <p role="status" data-verdict={verdict} translate={false}>
        {signs[verdict]} {answerOf(report) ?? t.verdicts[verdict]}
      </p>
      <CustomerCase report={report} />
      <Warnings texts={listWarnings(report, reportWords().warnings)} />
      <Figures report={report} />
      <p class="muted">{rounds === 1 ? t.oneRound : t.method(rounds)}</p>
      {listHits(report, language.value).map((line) => (
        <p key={line} class="muted" translate={false}>
          {line}
        </p>
      ))}
      <Limits report={report} />
      {expectations.length > 0 && <Expectations report={report} />}
      {run.hasReport && (
        <a href={`/api/runs/${run.id}/report`} download={`${String(run.parameters['name'])}.html`}>
          {t.download}
        </a>
      )}
    </>
  );
}

/** Shows each capacity and its bottleneck, the CPU quotas, and the versions. The texts are the same as in the terminal. */
function Limits({ report: { capacity, variants } }: ReportProps): JSX.Element {
  const lines = [
    capacity && `100 % = ${formatCapacity(capacity)}. Bottleneck: ${capacity.bottleneck}.`,
    ...variants.flatMap(({ name, trials: [trial] }) => [
      trial?.capacity &&
        `Capacity of ${name}: ${formatCapacity(trial.capacity)}. Bottleneck: ${trial.capacity.bottleneck}.`,
      trial?.machines,
      trial?.versions?.replace(':', ` of ${name}:`),
    ]),
  ];
  return (
    <>
      {[...new Set(lines.flatMap((line) => line ?? []))].map((line) => (
        <p key={line} class="muted">
          <Phrase text={line} zh={limitsInChinese(line)} />
        </p>
      ))}
    </>
  );
}

/**
 * Returns the report's answer in the language of the page. The result can be undefined, because the state folder may
 * still contain reports of earlier releases, which lack these fields.
 */
function answerOf({ answer, zh }: Partial<ExperimentReport>): string | undefined {
  return language.value === 'zh' ? zh?.answer : answer;
}

function Figures({ report: { figures, variants } }: ReportProps): JSX.Element {
  const t = texts();
  const names = variants.map(({ name }) => name);
  return (
    <div class="figure-table" role="group" aria-label={t.figure} tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t.figure}</th>
            {names.map((name) => (
              <th key={name} scope="col" translate={false}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {figures.map((figure) => (
            <FigureRow key={figure.key} figure={figure} names={names} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface FigureRowProps {
  readonly figure: FigureReport;
  readonly names: readonly string[];
}

function FigureRow({
  figure: { key, zh, unit, spreads, winner, isDoubtful },
  names,
}: FigureRowProps): JSX.Element {
  return (
    <tr data-figure={key}>
      <th scope="row">
        <Phrase text={key} zh={zh?.key} />
        {unit === 'per-request' && texts().perRequest}
        {/* A stored report of an earlier release marks only whole rows. */}
        {isDoubtful && !spreads.some(doubtMark) && ' (?)'}
      </th>
      {spreads.map((spread, index) => {
        const median = formatMedian(spread, unit) + doubtMark(spread);
        return (
          <td key={index}>
            {names[index] === winner ? <b>★ {median}</b> : median}{' '}
            <span class="muted">{spread && formatRange(spread, unit)}</span>
          </td>
        );
      })}
    </tr>
  );
}

function Expectations({ report: { expectations, variants } }: ReportProps): JSX.Element {
  const t = texts();
  return (
    <ul class="expectations" aria-label={t.expectations}>
      {expectations.map(({ verdict, variant, text, observed, zh }, index) => (
        <li key={index} class={verdict}>
          <b role="img" aria-label={t.verdicts[verdict]}>
            {signs[verdict]}
          </b>
          <span translate={false}>
            {variants.length > 1 && `${variant}: `}
            <Phrase text={text} zh={zh?.text} />
          </span>
          <Phrase text={observed.replace(/ \(found: .*\)/s, '')} zh={zh?.observed} />
        </li>
      ))}
    </ul>
  );
}

/** The variants of one round side by side, on common scales. */
export function Plots({ report }: ReportProps): JSX.Element {
  const { variants, rounds } = report;
  const t = texts();
  const round = useSignal((notableRounds(report)[0] ?? 1) - 1);
  const compared = variants.flatMap(({ trials }) => trials.map(({ course }) => course));
  return (
    <section class="experiment-plots">
      <header>
        <h2>{t.overTime}</h2>
        {rounds > 1 &&
          Array.from({ length: rounds }, (_, index) => (
            <button
              key={index}
              type="button"
              aria-pressed={index === round.value}
              onClick={() => (round.value = index)}
            >
              {t.round(index + 1)}
            </button>
          ))}
      </header>
      {variants.map(({ name, stage, trials }) => {
        const course = trials[round.value]?.course;
        return (
          <article key={name}>
            <h3 translate={false}>
              {name} {!name.endsWith(String(stage)) && <span class="muted">{t.stage(stage)}</span>}
            </h3>
            {course !== undefined && <TimeSeriesPlots series={course} compared={compared} />}
          </article>
        );
      })}
    </section>
  );
}
