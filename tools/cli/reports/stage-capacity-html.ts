import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { customersOf, drawCapacities, drawMachines, drawStep, stepTo } from '#pictures/capacity.js';
import { escapeHtml } from '#pictures/escape-html.js';
import { formatFigure, formatSpread } from '#pictures/figure-text.js';
import { toSvgText } from '#pictures/shape.js';
import { whole } from './figures.js';
import { describeStep, describeWorkload } from './stage-capacity-text.js';

/** The leading rows of the matrix. */
export function renderCapacityRows(row: CapacityRow, stages: readonly number[]): string {
  const rowOf = (title: string, render: (cell: CapacityCell) => string): string => {
    const cells = stages.map((stage) => {
      const cell = row.cells.find((one) => one.stage === stage);
      return cell === undefined ? `<td data-stage="${stage}">–</td>` : render(cell);
    });
    return `<tr><th scope="row">${title}</th>${cells.join('')}</tr>`;
  };
  const capacities = rowOf(
    'Capacity <small>requests served, beside the stage before; higher is better</small>',
    (cell) =>
      `<td data-stage="${cell.stage}" class="rate ${stepTo(row, cell)?.kind ?? ''}"><a href="#capacity-at-${cell.stage}">` +
      `${toSvgText(drawStep(row, cell))}<span>${formatFigure(cell.rate.median, 'per-second')}</span>` +
      `<small>${describeStep(row, cell) || '&nbsp;'}</small></a></td>`,
  );
  const customers = rowOf(
    'Customers',
    (cell) => `<td data-stage="${cell.stage}">${whole(customersOf(cell))}</td>`,
  );
  const limiters = rowOf(
    'Bottleneck',
    ({ stage, limiter }) => `<td data-stage="${stage}">${escapeHtml(limiter)}</td>`,
  );
  return `<tbody class="capacity">${capacities}\n${customers}\n${limiters}</tbody>`;
}

/** Hidden until its cell links to it. */
export function renderCapacityRun(row: CapacityRow, cell: CapacityCell): string {
  const { stage, rate, bottleneck, doubts } = cell;
  const before = stepTo(row, cell)?.before;
  const compared = before ? ` Stage ${before.stage} had ${formatSpread(before.rate, 'per-second')}.` : '';
  const machinesTitle = 'The busiest machines, just above the capacity';
  return [
    `<div class="run" id="capacity-at-${stage}"><article><a class="close" href="#matrix">Close</a>`,
    `<h3>Stage ${stage}: Capacity</h3>`,
    `<p><b>${formatSpread(rate, 'per-second')}</b>, or ${whole(customersOf(cell))} customers.${compared}</p>`,
    `<p>Bottleneck: ${escapeHtml(bottleneck)}.</p>`,
    ...doubts.map((text) => `<p class="doubt">${escapeHtml(text)}</p>`),
    `<p class="legend">At each stage: capacity</p>${toSvgText(drawCapacities(row, stage, 'Capacity at each stage'))}`,
    `<p class="legend">${machinesTitle}</p>${toSvgText(drawMachines(cell, machinesTitle))}`,
    `<p class="muted">${escapeHtml(describeWorkload(row).join(' '))} The workload is that of <code>npx tristate run ${row.experiment}</code></p>`,
    '</article></div>',
  ].join('\n');
}
