import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { idOf, spreadOf, stepTo } from '#pictures/capacity.js';
import { formatFigure, formatRange } from '#pictures/figure-text.js';
import { alignColumns } from '../text-table.js';
import { whole } from './figures.js';

const barColumns = 20;

export const titleOfRow = (row: CapacityRow): string => (idOf(row) === 'sale' ? 'Sale' : 'Browsing');

/** `+62 %`, `same`, or `?` for a doubtful figure. */
export function describeStep(row: CapacityRow, cell: CapacityCell): string {
  if (cell.doubts.length > 0) return '?';
  const step = stepTo(row, cell);
  return step?.kind === 'same' ? 'same' : (step?.percent ?? '');
}

/** A line for each stage. */
export function describeCapacities(row: CapacityRow): string {
  const { cells } = row;
  const max = Math.max(1, ...cells.map(({ rate }) => rate.median));
  const figures = alignColumns(
    [
      ['stage', 'cores', idOf(row) === 'sale' ? 'orders' : 'requests', 'range', 'step'],
      ...cells.map((cell) => [
        String(cell.stage),
        cell.cores.toFixed(1),
        formatFigure(cell.rate.median, 'per-second'),
        formatRange(spreadOf(cell), 'count') || '±0',
        describeStep(row, cell),
      ]),
    ],
    'right',
  );
  const sides = [
    ['', 'bottleneck'],
    ...cells.map(({ rate, limiter, machines: [busiest] }) => [
      '█'.repeat(Math.round((barColumns * rate.median) / max)),
      limiter === 'computer' ? 'this computer, not the stage' : limiter,
      busiest === undefined ? '' : `${busiest.name} was ${busiest.busyPercent} % busy`,
    ]),
  ];
  return [
    `${titleOfRow(row)}: which stage has more capacity, and what stops it?`,
    '',
    ...alignColumns(figures.map((line, index) => [line, ...(sides[index] ?? []), ''])),
    ...cells.flatMap(({ stage, doubts }) => doubts.slice(0, 1).map((text) => `? Stage ${stage}: ${text}`)),
  ].join('\n');
}

export function describeWorkload({ workload, cells, machine, recordedAt }: CapacityRow): string[] {
  const { coresPerMachine, products, maxP99Ms } = workload;
  const quota = cells.some(({ isStandIn }) => isStandIn)
    ? "enforced by signals, a stand-in for the kernel's quota"
    : "by the kernel's quota";
  const separate = cells.filter(({ clusters }) => clusters > 1).map(({ stage }) => stage);
  return [
    `Capacity is the highest rate with a p99 of at most ${maxP99Ms} ms. Browsing reads ${whole(products)} products, and a sale only orders.`,
    `Each machine behind nginx has ${coresPerMachine} core, ${quota}.`,
    ...(separate.length === 0
      ? []
      : [`Each database has a PostgreSQL cluster of its own at stage ${separate.join(', ')}.`]),
    `Median of ${cells[0]?.rates.length} shops on ${machine.cores} cores, ${recordedAt.slice(0, 10)}. ` +
      '"Same" means that a difference is within 15 %, that the ranges overlap, or that it only reverses such a difference.',
  ];
}
