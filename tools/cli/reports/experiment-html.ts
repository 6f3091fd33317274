import type {
  ExperimentReport,
  FigureReport,
  TrialReport,
  VariantReport,
} from '#contract/console/experiment.js';
import type { CaseLanguage } from '#rendering/case-text.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { plotTimeSeries } from '#rendering/time-series-plots.js';
import { doubtMark, formatFigure, formatMedian, formatRange } from '#rendering/figure-text.js';
import { drawDistributions } from '#rendering/latency-distributions.js';
import { notableRounds } from '#rendering/notable-rounds.js';
import { renderPlot, renderReportPage } from '#rendering/report-page.js';
import { toSvgText } from '#rendering/shape.js';
import { listWarnings } from '#rendering/warning-text.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { alignWide, caseStyle, renderCase } from './case-report.js';
import { listVersionRows } from './command-text.js';
import { pageWords, type PageWords } from './experiment-html-words.js';
import { listFailures, isWarning, signOf, verdictSigns } from './experiment-text.js';

const style = `
.about { margin: 0.8rem 0; white-space: pre-line; }
h2 { margin-top: 2.4rem; }
h3 { font-size: 1.05rem; overflow-wrap: anywhere; }
h3 span { color: var(--muted); font-weight: 400; }
.wide { margin: 0.6rem 0; }
.verdict { display: flex; gap: 0.8rem; margin: 1rem 0; padding: 0.9rem 1.2rem; border-radius: 0.9rem; font-size: 1.35rem; line-height: 1.35; font-weight: 600; overflow-wrap: anywhere; }
.verdict.holds { background: var(--success); color: var(--card); }
.verdict.fails { background: var(--failure); color: var(--card); }
.verdict.undecided, .verdict.warning { border: 2px dashed var(--timeout); }
.doubt { margin: 0.4rem 0; overflow-wrap: anywhere; }
.distributions { display: block; width: 100%; min-width: 42rem; fill: var(--ink); font-size: 17px; font-weight: 650; }
.distributions path { stroke: var(--rule); }
.distributions :is(.heading, .tick) { fill: var(--muted); font-size: 16px; font-weight: 400; }
.distributions .tick { text-anchor: middle; }
.distributions .end { text-anchor: end; }
.distributions rect { fill: var(--line); }
.distributions .slow { opacity: 0.2; }
.distributions .success { fill: var(--success); }
.distributions .failure { fill: var(--failure); }
.figures { table-layout: fixed; min-width: calc(19rem + var(--variants) * 5.5rem); }
.figures thead th { color: var(--ink); font-weight: 650; white-space: normal; overflow-wrap: anywhere; vertical-align: bottom; }
.figures th:first-child { width: 19rem; vertical-align: top; white-space: normal; }
.figures td { position: relative; padding-bottom: 0.95rem; vertical-align: top; white-space: normal; }
.figures small { display: inline-block; color: var(--muted); }
.figures .bar { position: absolute; bottom: 0.4rem; left: 0; height: 6px; border-radius: 2px; background: var(--line); }
.figures .winner { color: var(--success); font-weight: 700; }
.figures .winner .bar { background: var(--success); }
.checks td { white-space: normal; }
.checks td:first-child { width: 1.6rem; font-weight: 700; }
.checks .holds td:first-child { color: var(--success); }
.checks .fails { color: var(--failure); font-weight: 650; }
.variants { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(21rem, 100%), 1fr)); gap: 1rem; margin-top: 0.8rem; }
.variants article { max-width: 44rem; break-inside: avoid; }
.variants:not(.single) article { display: grid; grid-row: span var(--rows); grid-template-rows: subgrid; row-gap: 0; align-items: start; }
.variants:not(.single) figure { display: grid; align-self: stretch; align-content: space-between; }
.variants article, .card, pre { padding: 0.8rem 1rem; background: var(--card); border: 1.5px solid var(--rule); border-radius: 0.9rem; }
.variants.single { grid-template-columns: repeat(auto-fit, minmax(min(30rem, 100%), 1fr)); }
.versions :is(th, td):not(:first-child) { text-align: right; }
.failures { margin-top: 0.6rem; }
.failures :is(th, td) { white-space: normal; }
.failures :is(th, td):not(:first-child) { padding: 0.35rem 0 0.35rem 0.8rem; text-align: right; }
.variants .legend { margin-top: 0.6rem; }
details { margin-top: 0.8rem; }
summary { cursor: pointer; }
pre { overflow-x: auto; }
pre:not(.diagram) { white-space: pre-wrap; }
pre.diagram { font-size: 0.76rem; line-height: 1.17; }
footer { margin-top: 2rem; font-size: 0.86rem; }
`;

/** The report as one page. All text of the file is escaped. */
export function renderExperiment(report: ExperimentReport, language: CaseLanguage = 'en'): string {
  const { question, answer, about, verdict, file } = report;
  const words = pageWords[language];
  const distributions = drawDistributions(report, language);
  return renderReportPage(
    question,
    style + caseStyle,
    [
      `<header><h1>${escapeHtml(question)}</h1>`,
      `<p class="verdict ${isWarning(report) ? 'warning' : verdict}"><span title="${verdict}">${signOf(report)}</span> ${escapeHtml(answer)}</p>`,
      '</header>',
      renderCase(report, language),
      distributions === undefined ? '' : `<figure class="wide card">${toSvgText(distributions)}</figure>`,
      about === undefined ? '' : `<p class="about">${escapeHtml(about)}</p>`,
      ...listWarnings(report, words.warnings).map((text) => `<p class="doubt">${escapeHtml(text)}</p>`),
      renderFigures(report, words),
      ...renderVersions(report, words),
      ...renderRounds(report, words),
      renderChecks(report, words),
      ...renderOrders(report, words),
      `<h2>${words.file}</h2><p class="muted">${escapeHtml(file.name)}</p><pre>${escapeHtml(file.text)}</pre>`,
      `<footer class="muted">${escapeHtml(words.recording(report))}</footer>`,
    ],
    language,
  );
}

/** For a file that is invalid, or a run that has ended early. */
export function renderUnfinishedExperiment(name: string, error: string): string {
  return renderReportPage(name, style, [
    `<h1>${escapeHtml(name)}</h1><p class="verdict undecided">? The run has no verdict.</p>`,
    `<pre>${escapeHtml(error)}</pre>`,
  ]);
}

function renderVersions(report: ExperimentReport, words: PageWords): string[] {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join('')}</tr>`;
  const rows = listVersionRows(report).map((cells) => row('td', cells));
  if (rows.length === 0) return [];
  return [
    `<h2>${words.versions}</h2><div class="wide"><table class="versions"><thead>${row('th', words.versionsHeader)}</thead>`,
    `<tbody>${rows.join('\n')}</tbody></table></div><p class="legend">${words.versionsNote}</p>`,
  ];
}

function renderFigures(report: ExperimentReport, words: PageWords): string {
  const names = report.variants.map(({ name }) => name);
  const head = names.map((name) => `<th scope="col">${names.length > 1 ? escapeHtml(name) : ''}</th>`);
  const rows = report.figures.map(
    (figure) =>
      `<tr><th scope="row">${escapeHtml(words.figure(figure))}</th>${renderCells(figure, names, scaleOf(figure, report))}</tr>`,
  );
  return [
    `<div class="wide"><table class="figures" style="--variants: ${names.length}"><thead><tr><th></th>${head.join('')}</tr></thead>`,
    `<tbody>${rows.join('\n')}</tbody></table></div>${words.notes(report)}`,
  ].join('\n');
}

/**
 * Returns the value that a full-length bar represents. Rows that show the same figure for different periods or
 * instances get the same value, so that their bars are comparable.
 */
function scaleOf(figure: FigureReport, { figures }: ExperimentReport): number {
  const nameOf = ({ key }: FigureReport): string | undefined => key.split(' ')[0];
  const rows = figures.filter((other) => nameOf(other) === nameOf(figure));
  return Math.max(...rows.flatMap(({ spreads }) => spreads.map((spread) => spread?.median ?? 0)));
}

/** The columns have equal widths, so bars with the same `max` share a scale. */
function renderCells({ spreads, unit, winner }: FigureReport, names: readonly string[], max: number): string {
  const cells = spreads.map((spread, index) => {
    const isWinner = names[index] === winner;
    const percent = max === 0 ? 0 : Math.ceil(((spread?.median ?? 0) / max) * 900) / 10;
    return [
      `<td${isWinner ? ' class="winner"' : ''}>${isWinner ? '★ ' : ''}${formatMedian(spread, unit)}${doubtMark(spread)}`,
      spread === null ? '' : ` <small>${formatRange(spread, unit)}</small>`,
      names.length > 1 ? `<span class="bar" style="width: ${percent}%"></span>` : '',
      '</td>',
    ].join('');
  });
  return cells.join('');
}

/** The variants side by side, on common scales. Rounds without anything notable are folded. */
function renderRounds(report: ExperimentReport, words: PageWords): string[] {
  const { variants, rounds } = report;
  const shown = notableRounds(report);
  const compared = variants.flatMap(({ trials }) => trials.map(({ course }) => course));
  const folded = Array.from({ length: rounds }, (_, index) => index + 1).filter(
    (round) => !shown.includes(round),
  );
  return [...shown, ...folded].map((round) => {
    let rows = 1;
    const cards = variants.flatMap((variant) => {
      const trial = variant.trials[round - 1];
      const parts =
        trial === undefined
          ? []
          : [
              ...plotTimeSeries(trial.course, compared, words.plots).map(renderPlot),
              ...renderFailures(trial, words),
            ];
      rows = Math.max(rows, parts.length + 1);
      // A single variant has the room for a card for each plot.
      return variants.length === 1 ? parts : `<h3>${titleOf(variant, words)}</h3>${parts.join('\n')}`;
    });
    const articles = cards.map((card) => `<article>${card}</article>`).join('\n');
    const grid = `<div class="variants${variants.length === 1 ? ' single' : ''}" style="--rows: ${rows}">${articles}</div>`;
    if (folded.includes(round)) return `<details><summary>${words.round(round)}</summary>${grid}</details>`;
    return `<h2>${words.overTime(rounds > 1 ? round : undefined)}</h2>${grid}`;
  });
}

function renderFailures(trial: TrialReport, words: PageWords): string[] {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells
      .slice(0, trial.course.retries ? 3 : 2)
      .map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`)
      .join('')}</tr>`;
  const rows = listFailures([trial]).map(({ reason, final, retried }) =>
    row('td', [words.reason(reason), formatFigure(final, 'count'), formatFigure(retried, 'count')]),
  );
  if (rows.length === 0) return [];
  return [`<table class="failures">${row('th', words.failuresHeader)}${rows.join('')}</table>`];
}

function titleOf({ name, stage }: VariantReport, words: PageWords): string {
  return escapeHtml(name) + (name.endsWith(String(stage)) ? '' : ` <span>${words.stage(stage)}</span>`);
}

function renderChecks(report: ExperimentReport, words: PageWords): string {
  const { expectations, variants } = report;
  if (expectations.length === 0) return '';
  const rows = expectations.map((expectation) => {
    const { verdict, variant } = expectation;
    const cells = [...(variants.length > 1 ? [variant] : []), ...words.check(expectation, report)].map(
      (cell) => `<td>${escapeHtml(cell)}</td>`,
    );
    return `<tr class="${verdict}"><td title="${verdict}">${verdictSigns[verdict]}</td>${cells.join('')}</tr>`;
  });
  return `<h2>${words.expectations}</h2><p class="muted">${words.verdict(report)}</p><div class="wide"><table class="checks">${rows.join('\n')}</table></div>`;
}

/** Omits the variant of the case, because an order that has survived the fault would distract from the case. */
function renderOrders({ variants, case: told }: ExperimentReport, words: PageWords): string[] {
  const diagrams = variants.flatMap((variant) => {
    const [order] = variant.trials.flatMap((trial) => trial.order ?? []);
    if (order === undefined || variant.name === told?.variant) return [];
    const title = `${variants.length > 1 ? `${escapeHtml(variant.name)}: ` : ''}${escapeHtml(words.order(order.id))}`;
    return `<summary>${title}</summary><pre class="diagram">${alignWide(escapeHtml(drawDiagram(order.events, { width: 150, language: words.language })))}</pre>`;
  });
  if (diagrams.length === 0) return [];
  return [
    `<h2>${words.hitOrder}</h2>`,
    `<p class="muted">${words.hitOrderNote}</p>`,
    ...diagrams.map((diagram, index) => `<details${index < 2 ? ' open' : ''}>${diagram}</details>`),
  ];
}
