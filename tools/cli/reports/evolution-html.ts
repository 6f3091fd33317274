import type { Evolution, StageFigures } from '#contract/console/evolution.js';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { drawArchitecture, heightOfAll } from '#rendering/architecture/draw.js';
import { drawConfirmedOrders } from '#rendering/confirmed-orders.js';
import { withThroughput, type StepRatio } from '#rendering/matrix.js';
import { toSvgText } from '#rendering/shape.js';
import { describeLoad, formatGap, listNotes } from './evolution-text.js';
import { evolutionStyle } from './evolution-style.js';
import { whole } from '#rendering/figures.js';
import { renderMatrix, renderRuns } from './matrix-html.js';
import { renderReportPage } from '#rendering/report-page.js';

const outcomes = ['success', 'failure', 'timeout'] as const;

/** All stages on one page: without scripts, fonts or requests to the network, and with a style for printing. */
export function renderEvolution(
  evolution: Evolution,
  plans: readonly StagePlan[],
  comparisons: readonly StepRatio[] = [],
): string {
  const title = 'One shop, ten architectures';
  const rows = withThroughput(evolution.matrix, comparisons);
  const instanceDies = [
    '<h2>An instance dies</h2>',
    `<p>${escapeHtml(describeLoad(evolution))}</p>`,
    renderTable(evolution, plans),
  ];
  return renderReportPage(title, evolutionStyle, [
    marks,
    `<header><h1>${title}</h1>`,
    '<p>Which load and failure scenarios does each stage pass, and at what cost? Select a cell to see its measured run.</p></header>',
    renderMatrix(rows, evolution.matrix),
    `<p class="muted note">${listNotes(rows, evolution).map(escapeHtml).join('<br>')}</p>`,
    ...(evolution.stages.length > 0 ? instanceDies : []),
    ...plans.map((plan) => renderStage(plan, plans, evolution)),
    ...renderRuns(evolution),
  ]);
}

/** The shapes of the outcomes, used by their names. */
const marks = `<svg width="0" height="0" aria-hidden="true">
<symbol id="success" viewBox="0 0 24 24"><circle cx="12" cy="12" r="10"/></symbol>
<symbol id="failure" viewBox="0 0 24 24"><path d="M12 0.6 23.4 12 12 23.4 0.6 12z"/></symbol>
<symbol id="timeout" viewBox="0 0 24 24"><circle cx="12" cy="12" r="9.6"/></symbol></svg>`;

function renderOutcomes(figures: StageFigures): string {
  const counts = outcomes.map(
    (outcome) =>
      `<span><svg class="mark ${outcome}" role="img" aria-label="${outcome}"><use href="#${outcome}"/></svg> ` +
      `${whole(figures.outcomes[outcome])}</span>`,
  );
  return `<span class="outcomes">${counts.join('')}</span>`;
}

const header = [
  ['Stage', 'Confirmed orders over time', 'Without orders', 'Requests', 'p50', 'p99'],
  ['Processes', 'Memory', 'Invariants'],
].flat();

function renderTable({ stages, load }: Evolution, plans: readonly StagePlan[]): string {
  const rows = stages.map((figures) => {
    const { stage, maxGapMs, p50Ms, p99Ms, processes, memoryMb, invariants } = figures;
    const name = plans.find(({ number }) => number === stage)?.name ?? '';
    const strip = drawConfirmedOrders(figures, load, `no confirmed order for ${formatGap(maxGapMs)}`);
    const cells = [
      `<a href="#stage-${stage}">${stage} ${titleOf(name)}</a>`,
      toSvgText(strip),
      formatGap(maxGapMs),
      renderOutcomes(figures),
      `${p50Ms.toFixed(1)} ms`,
      `${p99Ms.toFixed(1)} ms`,
      String(processes),
      `${whole(memoryMb)} MB`,
      invariants.ok ? 'hold' : 'broken',
    ];
    return `<tr>${cells.map((cell) => `<td>${cell}</td>`).join('')}</tr>`;
  });
  const head = header.map((name) => `<th scope="col">${name}</th>`).join('');
  return `<div class="wide"><table class="stages"><thead><tr>${head}</tr></thead><tbody>${rows.join('\n')}</tbody></table></div>`;
}

function renderStage(plan: StagePlan, plans: readonly StagePlan[], { stages }: Evolution): string {
  const picture = drawArchitecture(plan, {
    direction: 'across',
    before: plans.find(({ number }) => number === plan.number - 1),
    minHeight: heightOfAll(plans),
    texts: {
      title: `Processes and servers of stage ${plan.number}`,
      visitors: 'visitors',
      machine: 'machine',
    },
  });
  const figures = stages.find(({ stage }) => stage === plan.number);
  const sentences = [
    ['Problem', plan.pressure],
    ['Change', plan.change],
    ['Gain', plan.gain],
    ['New problem', plan.newProblem],
  ] as const;
  return [
    `<section id="stage-${plan.number}"><h2><span>${plan.number}</span> ${titleOf(plan.name)}</h2>`,
    `<figure>${toSvgText(picture)}`,
    figures === undefined
      ? ''
      : `<figcaption>One instance killed: ${renderOutcomes(figures)} no orders for ${formatGap(figures.maxGapMs)}</figcaption>`,
    '</figure><dl>',
    ...sentences.map(([name, text]) => `<div><dt>${name}</dt><dd>${escapeHtml(text)}</dd></div>`),
    '</dl></section>',
  ].join('\n');
}

/** `load-balancer` → `Load balancer` */
function titleOf(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1).replaceAll('-', ' ');
}
