/** The report of `balance compare`, for a terminal and as a page. */
import { percentileCurve } from '#load/report/load-html.js';
import { renderHtmlTable, renderPage, renderParagraph } from '#load/report/html-page.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { whole } from '#rendering/figures.js';
import { renderTable } from '#rendering/text-table.js';
import { ownStrategies, type CandidateText } from '../nginx/candidate.js';
import type { Measurements } from '../own-comparison.js';
import type { OwnResult } from '../own-result.js';
import { describeLeftOut } from '../replay/plan-replay.js';
import type { LatencyRow, StrategyRow } from '../rows.js';
import { blocksOf } from '../rule/judge.js';
import { describeNotes, describeVerdict } from './own-verdict.js';
import { histogramOf, renderServers, serversStyle } from './plots.js';
import { describeGains, describeStanding, ms, percent } from './sentences.js';

export interface OwnReport extends OwnResult {
  /** In ISO 8601. */
  readonly date: string;
  /** Without its secrets. */
  readonly command: string;
  /** Sentences about the user's files. */
  readonly inputs: readonly string[];
  /** The command that applies the diff. */
  readonly patchCommand: string;
}

interface Table {
  readonly title: string;
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const style = `<style>${serversStyle}
.outcome .headline { font-size: 1.5rem; line-height: 1.3; }
.diff { margin: 0.8rem 0; padding: 0.6rem 0; overflow-x: auto; line-height: 1.55; background: var(--card); border: 1px solid var(--rule); border-radius: 0.5rem; }
.diff > * { display: block; min-width: max-content; padding: 0 1rem; text-decoration: none; }
.diff ins { background: color-mix(in srgb, var(--success) 16%, transparent); font-weight: 700; }
.diff del { background: color-mix(in srgb, var(--failure) 16%, transparent); }
</style>`;

export function describeOwnReport(report: OwnReport): string {
  const { headline, gains, reasons } = describeVerdict(report);
  const text = ({ title, header, rows }: Table): string => `${title}\n\n${renderTable(header, rows)}`;
  return [
    [headline, ...gains.map((gain) => `    ${gain}`), ...reasons].join('\n'),
    report.diff === ''
      ? describeAdvised(report)
      : `${report.diff}\n${describeApplying(report)} ${report.patchCommand}`,
    [...describeNotes(report).map((note) => `! ${note}`), ...describeInputs(report)].join('\n'),
    ...tablesOf(report).map(text),
    describeIntervals(report),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

export function renderOwnReport(report: OwnReport, { race }: Measurements): string {
  const { outcome, strategies, baseline, date, nginxVersion, tookSeconds, upstream } = report;
  const { headline, gains, reasons } = describeVerdict(report);
  const [summary, ...details] = tablesOf(report).map(
    ({ title, header, rows }) =>
      renderParagraph(title, 'dim') + renderHtmlTable(header, rows, (row) => rows[row]?.[1] === '✓ best'),
  );
  const code = (text: string): string => `<pre class="block">${escapeHtml(withoutCredentials(text))}</pre>`;
  const advised = describeAdvised(report);
  const change =
    report.diff === ''
      ? [advised === '' ? '' : `<h2>The configuration</h2>${code(advised)}`]
      : [
          '<h2>The change</h2>',
          renderDiff(report.diff),
          `<p class="dim">${escapeHtml(describeApplying(report))} <code>${escapeHtml(report.patchCommand)}</code></p>`,
        ];
  const shown = shownOf(report);
  const curves = shown.map(({ strategy: name }) => ({
    name,
    histogram: histogramOf(blocksOf(race?.rounds ?? [], name)),
  }));
  const why = outcome === 'better' ? `Why ${report.winners[0]} wins` : 'Where the requests go';
  return renderPage('Which configuration should your nginx use?', [
    style,
    renderParagraph(
      `upstream ${upstream} · ${date.slice(0, 16).replace('T', ' ')} UTC · nginx ${nginxVersion} · ${whole(tookSeconds)} s`,
      'dim',
    ),
    `<section class="outcome ${outcome}"><p class="headline">${escapeHtml(headline)}</p>`,
    gains.length === 0 ? '' : `<ul>${gains.map((gain) => `<li>${escapeHtml(gain)}</li>`).join('')}</ul>`,
    ...reasons.map((reason) => renderParagraph(reason)),
    '</section>',
    ...change,
    ...(shown.length === 0 ? [] : [`<h2>${escapeHtml(why)}</h2>`, renderServers(report, shown, baseline)]),
    ...describeNotes(report).map((note) => renderParagraph(note, 'warning')),
    '<h2>The measurements</h2>',
    summary ?? '',
    renderParagraph(describeIntervals(report), 'dim'),
    shown.length === 0 ? '' : percentileCurve(curves.toReversed()),
    ...details,
    '<h2>What was measured</h2>',
    ...describeInputs(report).map((text) => renderParagraph(text)),
    renderParagraph('The command, without its secrets:', 'dim'),
    code(report.command),
    ...strategies.map(
      (row) =>
        `<details><summary>The configuration of ${escapeHtml(row.strategy)}</summary>${code(describeConfiguration(row.strategy, row, report))}</details>`,
    ),
  ]);
}

function renderDiff(diff: string): string {
  const lines = withoutCredentials(diff)
    .split(/(?<=\n)/)
    .map((line) => {
      const [tag, kind] = /^(?:---|\+\+\+|@@) /.test(line)
        ? ['span', ' class="dim"']
        : [{ '+': 'ins', '-': 'del' }[line[0] ?? ''] ?? 'span', ''];
      return `<${tag}${kind}>${escapeHtml(line)}</${tag}>`;
    });
  return `<pre class="diff">${lines.join('')}</pre>`;
}

function describeIntervals({ strategies, winners, by }: OwnResult): string {
  const duel = strategies.find(({ strategy }) => strategy === winners[0])?.duel;
  return duel === undefined
    ? ''
    : `The winner's gains, with intervals far wider than 95 %: ${describeGains(duel, by).join('; ')}.`;
}

function describeApplying({ needsNginx }: OwnResult): string {
  return `Measured as shown, for nginx ${needsNginx} or newer. Apply the file that --diff writes:`;
}

/** Without a diff, the advice is a text to paste. A user's file that stays as it is needs neither. */
function describeAdvised(report: OwnReport): string {
  const name = report.winners[0] ?? report.baseline;
  const isKept = name === report.baseline && !(ownStrategies as string[]).includes(name);
  return report.outcome === 'unknown' || isKept ? '' : describeConfiguration(name, report, report);
}

function describeInputs({ inputs, leftOut, checks, emptyVariables, strategies }: OwnReport): string[] {
  const check =
    checks.length === 0
      ? 'The replay was not checked against statuses of a log.'
      : `The replay has the statuses of the log on ${checks.length === 1 ? 'its path' : `all ${checks.length} paths`}.`;
  return [
    ...inputs,
    ...(leftOut.length > 0 ? [`Also left out, by nginx's routing: ${describeLeftOut(leftOut)}.`] : []),
    ...(emptyVariables.length > 0
      ? [`Unknown to this nginx, and so empty: $${emptyVariables.join(', $')}.`]
      : []),
    ...(strategies.length > 0 ? [check] : []),
  ];
}

/** Returns the baseline, and then the winner or else the candidate that has run most. */
function shownOf({ strategies, baseline, winners }: OwnResult): StrategyRow[] {
  const rivals = strategies.filter(({ strategy }) => strategy !== baseline);
  const rival =
    rivals.find(({ strategy }) => strategy === winners[0]) ??
    rivals.sort((one, other) => other.requests - one.requests)[0];
  return [
    ...strategies.filter(({ strategy }) => strategy === baseline),
    ...(rival === undefined ? [] : [rival]),
  ];
}

/** A page gets shared, and a fixed header for the servers is often a key. Values without fixed text stay. */
export function withoutCredentials(configuration: string): string {
  const setting =
    /\b((?:proxy_set_header|(?:uwsgi|scgi|fastcgi)_param|add_header|set)\s+(?!(?:host|connection|x-forwarded-\w+)\s)\S+)\s+(?!\s|(?:""|\$\w+);\r?$).*$/gim;
  return configuration.replace(setting, '$1 …; # The terminal shows this value.');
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

function describeCapacity({
  capacity,
  capacityRange,
  isAtCeiling,
  isRepeatable,
}: OwnResult['servers'][number]): string {
  if (isAtCeiling) return `at least ${whole(capacity)}`;
  if (isRepeatable) return whole(capacity);
  const range = capacityRange && `${whole(capacityRange.min)} to ${whole(capacityRange.max)}`;
  return `cannot tell: ${range ?? `roughly ${whole(capacity)}`}`;
}

function tablesOf(result: OwnResult): Table[] {
  const { servers, weights, strategies, winners, checks, rate, speed, seconds, warmUpSeconds } = result;
  const alone: Table = {
    title: 'Each server alone:',
    header: ['server', 'p50 ms', 'capacity, requests/s', 'weight'],
    rows: servers.map((server, index) =>
      server.error === undefined
        ? [server.name, ms(server.latencyMs), describeCapacity(server), String(weights[index])]
        : [server.name, '-', '-', '-'],
    ),
  };
  const statuses: Table = {
    title: 'The commonest status of each path:',
    header: ['path', 'share', 'in the log', 'in the replay', 'differing requests'],
    rows: checks.map(({ path, share, logged, replayed, differing, checked }) => [
      path,
      percent(share),
      String(logged),
      replayed === 0 ? 'none' : String(replayed),
      `${differing} of ${checked}`,
    ]),
  };
  const [first] = strategies;
  if (first === undefined) return [servers.length === 0 ? statuses : alone];
  const pace =
    speed === undefined
      ? `at ${whole(rate)} requests/s`
      : `with the log's own times at ${speed} times its speed`;
  const summary: Table = {
    title: `Blocks of about ${seconds.toFixed(1)} s in random order, ${pace}, each after ${warmUpSeconds.toFixed(1)} s of warm-up. Trailing candidates run less often:`,
    header: ['candidate', 'result', 'blocks', 'requests', ...figureHeads, 'shares %'],
    rows: strategies.map((row) => [
      row.strategy,
      winners.length > 0 && row.duel?.standing === 'open' ? 'not pursued' : describeStanding(row, winners),
      String(row.roundsMs.length),
      whole(row.requests),
      ...figureCells(row),
      row.servers.map(({ share }) => Math.round(100 * share)).join('/'),
    ]),
  };
  const shown = shownOf(result);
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
