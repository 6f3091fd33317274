/** The report of `balance compare --backend`, for a terminal and as a page. */
import { renderHtmlTable, renderPage, renderParagraph } from '#load/report/html-page.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { whole } from '#rendering/figures.js';
import { renderTable } from '#rendering/text-table.js';
import type { CandidateText } from '../nginx/candidate.js';
import type { Measurements } from '../own-comparison.js';
import type { OwnResult } from '../own-result.js';
import type { LatencyRow } from '../rows.js';
import { describeNotes, describeVerdict } from './own-verdict.js';
import { renderRacePlots } from './plots.js';
import { describeStanding, ms, percent } from './sentences.js';

export interface OwnReport extends OwnResult {
  /** In ISO 8601. */
  readonly date: string;
  /** Without its secrets. */
  readonly command: string;
  /** Sentences about the user's files. */
  readonly inputs: readonly string[];
}

interface Table {
  readonly title: string;
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export function describeOwnReport(report: OwnReport): string {
  const { headline, gains, reasons } = describeVerdict(report);
  const [summary, ...details] = tablesOf(report);
  const text = ({ title, header, rows }: Table): string => `${title}\n\n${renderTable(header, rows)}`;
  return [
    [headline, ...gains.map((gain) => `    ${gain}`), ...reasons].join('\n'),
    [...describeNotes(report).map((note) => `! ${note}`), ...report.inputs].join('\n'),
    ...[summary, ...details].flatMap((table) => (table === undefined ? [] : text(table))),
    report.outcome === 'unknown'
      ? ''
      : describeConfiguration(report.winners[0] ?? report.baseline, report, report),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

export function renderOwnReport(report: OwnReport, { race, beganAtMs }: Measurements): string {
  const { outcome, strategies, winners, baseline, date, nginxVersion, tookSeconds } = report;
  const { headline, gains, reasons } = describeVerdict(report);
  const [summary, ...details] = tablesOf(report).map(
    ({ title, header, rows }) =>
      renderParagraph(title, 'dim') + renderHtmlTable(header, rows, (row) => rows[row]?.[1] === '✓ best'),
  );
  const code = (text: string): string => `<pre class="block">${escapeHtml(withoutCredentials(text))}</pre>`;
  const advised = outcome === 'unknown' ? undefined : (winners[0] ?? baseline);
  const others = strategies.filter(({ strategy }) => strategy !== advised);
  const names = strategies.map(({ strategy }) => strategy);
  return renderPage('Which configuration should your nginx use?', [
    renderParagraph(
      `${date.slice(0, 16).replace('T', ' ')} UTC · nginx ${nginxVersion} · ${whole(tookSeconds)} s`,
      'dim',
    ),
    `<section class="outcome ${outcome}"><p class="headline">${escapeHtml(headline)}</p>`,
    gains.length === 0 ? '' : `<ul>${gains.map((gain) => `<li>${escapeHtml(gain)}</li>`).join('')}</ul>`,
    ...reasons.map((reason) => renderParagraph(reason)),
    '</section>',
    summary ?? '',
    ...describeNotes(report).map((note) => renderParagraph(note, 'warning')),
    ...(race === undefined ? [] : renderRacePlots(race.rounds, names, beganAtMs)),
    ...(advised === undefined
      ? []
      : ['<h2>The configuration</h2>', code(describeConfiguration(advised, report, report))]),
    '<h2>Details</h2>',
    ...details,
    ...report.inputs.map((text) => renderParagraph(text)),
    renderParagraph('The command, without its secrets:', 'dim'),
    code(report.command),
    ...others.map(
      (row) =>
        `<details><summary>The configuration of ${escapeHtml(row.strategy)}</summary>${code(describeConfiguration(row.strategy, row, report))}</details>`,
    ),
  ]);
}

/** A page gets shared, and a fixed header for the servers is often a key. Values without fixed text stay. */
export function withoutCredentials(configuration: string): string {
  const header = /^( *proxy_set_header (?!(?:host|connection|x-forwarded-\w+) )\S+) (?!(?:""|\$\w+);$).*$/gim;
  return configuration.replace(header, '$1 …; # The terminal shows this value.');
}

/** The text is also a valid file for --candidate. */
function describeConfiguration(name: string, text: CandidateText, { nginxVersion }: OwnResult): string {
  return [
    `# ${name}, as measured with nginx ${nginxVersion}. It needs nginx ${text.needsNginx} or newer.`,
    '# In the http block:',
    text.nginxConfig,
    '# In the server block:',
    `location ${text.locationPath} {`,
    ...text.location.map((line) => `    ${line}`),
    '}',
  ].join('\n');
}

const figureHeads = ['mean ms', 'p50 ms', 'p99 ms', 'errors'];

function figureCells({ requests, errors, meanMs, p50Ms, p99Ms }: LatencyRow): string[] {
  const latencies = [meanMs, p50Ms, p99Ms].map((value) => (meanMs === 0 ? '-' : ms(value)));
  return [...latencies, errors === 0 ? '0' : `${whole(errors)} (${percent(errors / requests)})`];
}

function tablesOf({
  servers,
  weights,
  strategies,
  winners,
  baseline,
  rate,
  seconds,
  warmUpSeconds,
}: OwnResult): Table[] {
  const alone: Table = {
    title: 'Each server alone:',
    header: ['server', 'latency ms', 'capacity, requests/s', 'weight'],
    rows: servers.map(({ name, latencyMs, capacity, isAtCeiling, error }, index) =>
      error === undefined
        ? [name, ms(latencyMs), `${isAtCeiling ? 'at least ' : ''}${whole(capacity)}`, String(weights[index])]
        : [name, '-', '-', '-'],
    ),
  };
  const [first] = strategies;
  if (first === undefined) return [alone];
  const summary: Table = {
    title: `Blocks of about ${seconds.toFixed(1)} s in random order, at ${whole(rate)} requests/s, each after ${warmUpSeconds.toFixed(1)} s of warm-up. Trailing candidates run less often:`,
    header: ['candidate', 'result', 'blocks', 'requests', ...figureHeads, 'shares %'],
    rows: strategies.map((row) => [
      row.strategy,
      describeStanding(row, winners),
      String(row.roundsMs.length),
      whole(row.requests),
      ...figureCells(row),
      row.servers.map(({ share }) => Math.round(100 * share)).join('/'),
    ]),
  };
  const [rival] = strategies
    .filter(({ strategy }) => strategy !== baseline)
    .sort((one, other) => other.requests - one.requests);
  const shown = strategies.filter(
    ({ strategy }) =>
      strategy === baseline || strategy === (winners.find((name) => name !== baseline) ?? rival?.strategy),
  );
  const breakDown = (part: 'servers' | 'paths', title: string, heading: string): Table => ({
    title,
    header: [heading, 'candidate', 'requests', ...figureHeads],
    rows: first[part].flatMap(({ name }, index) =>
      shown.flatMap(({ strategy, [part]: rows }, place) => {
        const row = rows[index];
        return row === undefined
          ? []
          : [[place === 0 ? name : '', strategy, whole(row.requests), ...figureCells(row)]];
      }),
    ),
  });
  return [
    summary,
    breakDown('paths', 'Each path. A * stands for ids, tokens and rare names:', 'path'),
    breakDown(
      'servers',
      'Each server. Its errors include the attempts that nginx has repeated elsewhere:',
      'server',
    ),
    alone,
  ];
}
