import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { drawCapacities, drawMachines, drawStep, idOf, spreadOf, stepTo } from '#pictures/capacity.js';
import { escapeHtml } from '#pictures/escape-html.js';
import { formatFigure, formatSpread } from '#pictures/figure-text.js';
import { toSvgText } from '#pictures/shape.js';
import { describeStep, describeWorkload, titleOfRow } from './stage-capacity-text.js';

/** The leading rows of the matrix. */
export function renderCapacityRows(rows: readonly CapacityRow[], stages: readonly number[]): string {
  const rowOf = (row: CapacityRow, title: string, render: (cell: CapacityCell) => string): string => {
    const cells = stages.map((stage) => {
      const cell = row.cells.find((one) => one.stage === stage);
      return cell === undefined ? `<td data-stage="${stage}">–</td>` : render(cell);
    });
    return `<tr><th scope="row">${title}</th>${cells.join('')}</tr>`;
  };
  const lines = rows.flatMap((row) => [
    rowOf(
      row,
      `${titleOfRow(row)} <small>capacity, beside the stage before; higher is better</small>`,
      (cell) =>
        `<td data-stage="${cell.stage}" class="rate ${stepTo(row, cell)?.kind ?? ''}"><a href="#${idOf(row)}-at-${cell.stage}">` +
        `${toSvgText(drawStep(row, cell))}<span>${formatFigure(cell.rate.median, 'per-second')}</span>` +
        `<small>${describeStep(row, cell) || '&nbsp;'}</small></a></td>`,
    ),
    rowOf(row, 'Bottleneck', ({ stage, limiter }) => `<td data-stage="${stage}">${escapeHtml(limiter)}</td>`),
  ]);
  const [first] = rows;
  if (first === undefined) return '';
  const cores = rowOf(
    first,
    'Cores',
    (cell) => `<td data-stage="${cell.stage}">${cell.cores.toFixed(1)}</td>`,
  );
  const clusters = rowOf(
    first,
    'PostgreSQL clusters',
    (cell) => `<td data-stage="${cell.stage}">${cell.clusters}</td>`,
  );
  return `<tbody class="capacity">${[...lines, cores, clusters].join('\n')}</tbody>`;
}

/** Hidden until its cell links to it. */
export function renderCapacityRun(row: CapacityRow, cell: CapacityCell): string {
  const { stage, bottleneck, doubts } = cell;
  const before = stepTo(row, cell)?.before;
  const compared = before
    ? ` Stage ${before.stage} had ${formatSpread(spreadOf(before), 'per-second')}.`
    : '';
  const machinesTitle = 'The busiest machines, just above the capacity';
  return [
    `<div class="run" id="${idOf(row)}-at-${stage}"><article><a class="close" href="#matrix">Close</a>`,
    `<h3>Stage ${stage}: ${titleOfRow(row)}</h3>`,
    `<p><b>${formatSpread(spreadOf(cell), 'per-second')}</b> with ${cell.cores} cores.${compared}</p>`,
    `<p>Bottleneck: ${escapeHtml(bottleneck)}.</p>`,
    ...doubts.map((text) => `<p class="doubt">${escapeHtml(text)}</p>`),
    `<p class="legend">At each stage: capacity</p>${toSvgText(drawCapacities(row, stage, 'Capacity at each stage'))}`,
    `<p class="legend">${machinesTitle}</p>${toSvgText(drawMachines(cell, machinesTitle))}`,
    `<p class="muted">${escapeHtml(describeWorkload(row).join(' '))} The workload is that of <code>npx tristate run ${row.experiment}</code></p>`,
    '</article></div>',
  ].join('\n');
}
