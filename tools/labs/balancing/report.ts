import { balancingLab } from './lab.js';
import type { CompareResult, CompareRow } from './compare-result.js';
import type { CompareScenarioName } from './compare-scenario.js';
import {
  describeGains,
  describeMargins,
  describeOpenQuestion,
  describeStanding,
  percent,
} from '#compare/report/sentences.js';
import { renderHtmlTable, renderPage, renderParagraph } from '#load/report/html-page.js';
import { percentileCurve } from '#load/report/load-html.js';
import { Histogram, type HistogramCounts } from '#protocols/histogram.js';
import { renderTable } from '#rendering/text-table.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';
import { en } from './texts.js';

const header = [
  ...['strategy', 'result', 'chosen by', 'blocks', 'shares %', 'fairness', 'p50 ms', 'p95', 'p99', 'p99.9'],
  ...['errors', 'retries', 'moved'],
];

const scenarios: Readonly<
  Record<CompareScenarioName, { readonly title: string; readonly question: string }>
> = {
  even: {
    title: 'Four equal back ends',
    question: 'All four have the same capacity. The run shows the overhead of each strategy.',
  },
  'one-slow': {
    title: 'One of four back ends is three times as slow',
    question:
      'The slow back end responds correctly, so it stays in use. Round-robin sends it a quarter of all requests, more than its capacity.',
  },
  'one-dead': {
    title: 'One of four back ends crashes after a third of the run',
    question:
      'The crashed back end does not restart, and stays in the list of the strategy. The run counts failed and retried requests.',
  },
  'uneven-weights': {
    title: 'One large, two medium and one small back end',
    question:
      'The weights match the capacities. Every strategy except round-robin gets these weights, so least-conn and random-two profit from them too.',
  },
  'hot-client': {
    title: 'Half of all requests come from one client',
    question:
      'A strategy that binds each client to one back end sends half of the load to a single back end.',
  },
  'rolling-restart': {
    title: 'All four back ends restart, one after the other',
    question:
      'Each back end is removed from the list, stopped, restarted and added again. No request should fail.',
  },
};

export const balancingReport: LabReport = labReport(balancingLab, {
  summary: 'compare the balancing strategies under the same load, on back ends that the lab starts itself',
  params: {
    scenario: 'condition of the back ends',
    strategies: 'strategies to compare, the baseline first',
    rounds: 'blocks of each strategy, by default until the answer is clear',
    seconds: 'duration of each block, by default growing from 1 s',
    rate: 'requests per second',
    seed: 'seed of the random choices; the same seed sends the same requests',
  },
  help:
    `Scenarios:\n${Object.entries(scenarios)
      .map(([name, { title }]) => `  ${name.padEnd(16)}${title}`)
      .join('\n')}\n\n` +
    'The lab needs nginx and no running shop. nginx runs the strategies that it supports. A client that selects its back ends\n' +
    'itself runs least-request, ewma and pinned.',
  steps: en.steps,
  stepPrefix: ({ scenario }) => scenario,
  act: renderScenario,
  hasTablePerAct: true,
  result: () => '',
  verdicts: en.verdicts,
  page: ({ results }) => renderBalancingPage(results, new Date()),
});

function renderScenario(result: CompareResult): string {
  const { scenario, rows } = result;
  return [
    '',
    `${scenarios[scenario].title}. ${scenarios[scenario].question}`,
    describeLoad(result),
    '',
    renderTable(
      header,
      rows.map((row) => cells(row, result)),
    ),
    '',
    ...describeOutcome(result),
  ].join('\n');
}

function cells(row: CompareRow, { winners }: CompareResult): string[] {
  const { strategy, side, shares, fairness, p50Ms, p95Ms, p99Ms, p999Ms, movedShare } = row;
  return [
    strategy,
    describeStanding(row, winners),
    side,
    String(row.rounds.length),
    Object.values(shares)
      .map((share) => (share * 100).toFixed(0))
      .join('/'),
    fairness.toFixed(3),
    ...[p50Ms, p95Ms, p99Ms, p999Ms].map((ms) => ms.toFixed(1)),
    row.errorCount === 0 ? '0' : percent(row.errorCount / row.requests),
    String(row.retries),
    movedShare === undefined ? '-' : `${(movedShare * 100).toFixed(0)} %`,
  ];
}

function describeLoad({ rate, seconds, seed }: CompareResult): string {
  return (
    `${rate} requests/s in blocks of about ${seconds.toFixed(1)} s, seed ${seed}. Strategies that are behind get fewer blocks. ` +
    'Errors are rejections by a full back end, and missing responses. Fairness is ' +
    'Jain’s index of the responses in proportion to the weights. Moved is the share of clients that change their back end ' +
    'after another one has left the list.'
  );
}

function describeOutcome({ outcome, baseline, winners, rows }: CompareResult): string[] {
  const [best, usual] = [winners[0], baseline].map((name) => rows.find(({ strategy }) => strategy === name));
  if (best?.duel !== undefined)
    return [
      `${best.strategy} against ${baseline}:`,
      ...describeGains(best.duel, 'p99').map((gain) => `    ${gain}`),
    ];
  if (outcome === 'equal' && usual !== undefined)
    return [
      `Against ${baseline}, no strategy gains more than ${describeMargins({ ...usual, errors: usual.errorCount })}.`,
    ];
  return [describeOpenQuestion(rows, baseline) ?? ''];
}

/** The comparison as one HTML file without external resources. */
export function renderBalancingPage(results: readonly CompareResult[], madeAt: Date): string {
  return renderPage('Balancing strategies compared', [
    renderParagraph(madeAt.toISOString(), 'dim'),
    ...results.flatMap((result) => scenarioParts(result)),
  ]);
}

function scenarioParts(result: CompareResult): string[] {
  const { scenario, rows } = result;
  return [
    `<h2>${scenarios[scenario].title}</h2>`,
    renderParagraph(scenarios[scenario].question),
    renderHtmlTable(
      header,
      rows.map((row) => cells(row, result)),
      (row) => rows[row]?.strategy === result.winners[0],
    ),
    ...describeOutcome(result).map((line) => renderParagraph(line)),
    percentileCurve(
      rows.map(({ strategy, latency }) => ({ name: strategy, histogram: histogramOf(latency) })),
    ),
    renderParagraph(describeLoad(result), 'dim'),
  ];
}

function histogramOf(counts: HistogramCounts): Histogram {
  const histogram = new Histogram();
  histogram.add(counts);
  return histogram;
}
