import type { Evolution, MatrixRow, MatrixRun } from '#contract/console/evolution.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { plotTimeSeries, plotWords } from '#rendering/time-series-plots.js';
import { formatFigure } from '#rendering/figure-text.js';
import {
  describeOtherwise,
  drawRow,
  legendOf,
  stageNames,
  stagesOf,
  stateNames,
  tileAt,
  type ShownRow,
} from '#rendering/matrix.js';
import { toSvgText } from '#rendering/shape.js';
import { renderPlot } from '#rendering/report-page.js';

const anchorOf = (experiment: string, stage: number): string => `${experiment}-at-${stage}`;

/** Pressures by stages. Each cell of `matrix` links to its run. */
export function renderMatrix(rows: readonly ShownRow[], matrix: readonly MatrixRow[]): string {
  const stages = stagesOf(rows);
  const head = stages.map((stage) => `<th scope="col"><b>${stage}</b> ${stageNames[stage - 1]}</th>`);
  const lines = rows.map((row) => {
    const experiment = matrix.find(({ id }) => id === row.id)?.experiment;
    const cells = stages.map((stage) => renderCell(row, stage, experiment));
    return `<tr><th scope="row">${escapeHtml(row.pressure)} <small>${escapeHtml(row.measure)}</small></th>${cells.join('')}</tr>`;
  });
  const legend = legendOf(rows).map((state) => `<span class="rating ${state}">${stateNames[state]}</span>`);
  return [
    `<p id="matrix" class="ratings">${legend.join(' ')}</p>`,
    '<div class="wide"><table class="matrix">',
    `<thead><tr><th scope="col">Stage</th>${head.join('')}</tr></thead>`,
    `<tbody>${lines.join('\n')}</tbody></table></div>`,
  ].join('\n');
}

function renderCell(row: ShownRow, stage: number, experiment: string | undefined): string {
  const tile = tileAt(row, stage);
  const { state, figure = '', otherwise, sharePercent = 0 } = tile;
  const text = (otherwise === undefined ? '' : `<small>${describeOtherwise(tile)}</small>`) + figure;
  const link =
    experiment === undefined || state === 'unmeasured' ? '' : ` href="#${anchorOf(experiment, stage)}"`;
  return `<td data-stage="${stage}" class="${state}${figure && ' figure'}" style="--share: ${sharePercent}%"><a${link} title="${stateNames[state]}">${text}</a></td>`;
}

/** Each run is hidden until a cell links to it. */
export function renderRuns({ runs, matrix }: Evolution): string[] {
  return runs.map((run) => {
    const rows = matrix.filter(({ experiment }) => experiment === run.experiment);
    const alike = runs.filter(({ experiment }) => experiment === run.experiment);
    return renderRun(run, rows, alike);
  });
}

function renderRun(
  { experiment, stage, course, doubts }: MatrixRun,
  rows: readonly MatrixRow[],
  alike: readonly MatrixRun[],
): string {
  const compared = alike.map((one) => one.course);
  const figures = rows.map(({ measure, unit, cells }) => {
    const value = cells.find((cell) => cell.stage === stage)?.value ?? null;
    return `${escapeHtml(measure)}: <b>${formatFigure(value, unit)}</b>`;
  });
  const plots = plotTimeSeries(course, compared).filter(({ title }) => title !== plotWords.instances);
  return [
    `<div class="run" id="${anchorOf(experiment, stage)}"><article><a class="close" href="#matrix">Close</a>`,
    `<h3>Stage ${stage}: ${escapeHtml(rows[0]?.pressure ?? '')}</h3><p>${figures.join(' · ')}</p>`,
    ...doubts.map(({ text }) => `<p class="doubt">${escapeHtml(text)}</p>`),
    ...rows.map(
      (row) =>
        `<p class="legend">At each stage: ${escapeHtml(row.measure)}</p>${toSvgText(drawRow(row, stage, row.measure))}`,
    ),
    `<div class="plots">${plots.map(renderPlot).join('')}</div>`,
    `<p class="muted">The load and the faults are those of <code>npx tristate run ${experiment}</code></p></article></div>`,
  ].join('\n');
}
