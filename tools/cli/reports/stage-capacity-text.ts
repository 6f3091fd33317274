import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { customersOf, secondsPerClick, stepTo } from '#pictures/capacity.js';
import { formatFigure, formatRange } from '#pictures/figure-text.js';
import { alignColumns } from '../text-table.js';
import { whole } from './figures.js';

const barColumns = 20;

/** `+62 %`, `no gain`, or `?` for a doubtful figure. */
export function describeStep(row: CapacityRow, cell: CapacityCell): string {
  if (cell.doubts.length > 0) return '?';
  const step = stepTo(row, cell);
  return step?.kind === 'same' ? 'no gain' : (step?.percent ?? '');
}

/** A line for each stage. */
export function describeCapacities(row: CapacityRow): string {
  const { cells } = row;
  const max = Math.max(1, ...cells.map(({ rate }) => rate.median));
  const figures = alignColumns(
    [
      ['stage', 'customers', 'requests', 'range', 'step'],
      ...cells.map((cell) => [
        String(cell.stage),
        whole(customersOf(cell)),
        formatFigure(cell.rate.median, 'per-second'),
        formatRange(cell.rate, 'count') || '±0',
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
    'Capacity: which stage serves more customers, and what stops it?',
    '',
    ...alignColumns(figures.map((line, index) => [line, ...(sides[index] ?? []), ''])),
    '',
    ...describeWorkload(row),
    ...cells.flatMap(({ stage, doubts }) => doubts.slice(0, 1).map((text) => `? Stage ${stage}: ${text}`)),
  ].join('\n');
}

export function describeWorkload({ workload, cells, machine, recordedAt }: CapacityRow): string[] {
  const { coresPerMachine, products, percent, maxP99Ms } = workload;
  const quota = cells.some(({ isStandIn }) => isStandIn)
    ? "enforced by signals, a stand-in for the kernel's quota"
    : "by the kernel's quota";
  return [
    `Capacity is the highest rate with a p99 of at most ${maxP99Ms} ms. A customer clicks every ${secondsPerClick} s.`,
    `All stages get the same requests, ${percent.order} % of them orders, and ${whole(products)} products. ` +
      `Each machine has ${coresPerMachine} core, ${quota}.`,
    `Median of ${cells[0]?.rates.length} searches on ${machine.cores} cores, ${recordedAt.slice(0, 10)}. ` +
      '"No gain" means no change beyond the spread.',
  ];
}
