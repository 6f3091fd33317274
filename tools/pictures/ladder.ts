import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import { findStep, idOf, keyOf, spreadOf, stepsOf, stepTo } from './capacity.js';
import { formatFigure, formatRange } from './figure-text.js';
import { shape, type Shape } from './shape.js';

/** The English texts of the "ladder", the table of each stage's measured capacity. The console has a Chinese version. */
export const ladderWords = {
  /** Short names of the stages. Each name must also fit into a column header of the table of load and fault scenarios. */
  stages: [
    'Single',
    'DB apart',
    'Cluster',
    'Balancer',
    'Replicas',
    'Search',
    'Cache',
    'DB split',
    'App split',
    'Services',
  ],
  /**
   * Labels for stages that are measured in two configurations, by variant name or stage number. Each label says what
   * distinguishes its configuration.
   */
  additions: {
    '8': '+ own clusters',
    'no-batching': 'unbatched',
    '10': '+ batching',
  } as Readonly<Record<string, string>>,
  control: 'on one large machine',
  columns: ['Step', 'Instances', 'Clusters', 'Cores'],
  rows: { capacity: 'Browsing', sale: 'Sale' },
  change: 'Change',
  bottleneck: 'Bottleneck',
  same: 'same',
  unclear: 'unclear',
  limiter: (name: string): string => name,
};
type Words = typeof ladderWords;

/**
 * Returns the row label of a measured configuration. Stages 8 and 10 normally have two rows, and the second row names
 * only its addition, such as "+ batching". If the first row was not measured, the label has the stage name too.
 */
export function nameStep(row: CapacityRow, cell: CapacityCell, words = ladderWords): string {
  if (cell.variant === 'large-machine') return words.control;
  const steps = stepsOf(row);
  const continuesStage = steps[steps.indexOf(cell) - 1]?.stage === cell.stage;
  return `${continuesStage ? '' : words.stages[cell.stage - 1]} ${words.additions[keyOf(cell)] ?? ''}`.trim();
}

/**
 * Describes the change in capacity from the previous configuration: `+62 %`, `same`, `unclear 15–41` (with the measured
 * range of requests per second), or `?` if the measurement is marked as doubtful.
 */
export function describeStep(row: CapacityRow, cell: CapacityCell, words = ladderWords): string {
  if (cell.doubts.length > 0) return '?';
  const step = stepTo(row, cell);
  if (step?.kind === 'unclear') return `${words.unclear} ${formatRange(spreadOf(cell), 'count')}`.trim();
  return step?.kind === 'same' ? words.same : (step?.percent ?? '');
}

/**
 * Returns how often each configuration was measured, each time on a separate shop: for example `3`, or `1–2` if some
 * configurations have been measured more often than others.
 */
export function countShops(row: CapacityRow): string {
  const counts = stepsOf(row).map(({ rates }) => rates.length);
  return [...new Set([Math.min(...counts), Math.max(...counts)])].join('–');
}

/** Returns an empty button or link that opens the details of a measurement. The table inserts the rate as its content. */
type OpenerOf = (row: CapacityRow, cell: CapacityCell) => Shape;

/** Draws a table with a row for each measured stage or variant: its size, and its capacity under each workload. */
export function drawLadder(rows: readonly CapacityRow[], openerOf: OpenerOf, words: Words): Shape {
  const titles = rows.flatMap((row) => [words.rows[idOf(row)], words.change, words.bottleneck]);
  const head = [...words.columns, ...titles].map((title) => shape('th', { scope: 'col' }, [title]));
  const lines = rows
    .slice(0, 1)
    .flatMap((first) =>
      stepsOf(first).map((step) =>
        shape('tr', { 'data-step': keyOf(step) }, [
          shape('th', { scope: 'row' }, [shape('b', {}, [`${step.stage} `]), nameStep(first, step, words)]),
          ...[step.instances, step.clusters, step.cores.toFixed(1)].map((size) =>
            shape('td', {}, [`${size}`]),
          ),
          ...rows.flatMap((row) => drawFigure(row, findStep(row, keyOf(step)), openerOf, words)),
        ]),
      ),
    );
  return shape('table', { class: 'ladder' }, [
    shape('thead', {}, [shape('tr', {}, head)]),
    shape('tbody', {}, lines),
  ]);
}

function drawFigure(
  row: CapacityRow,
  cell: CapacityCell | undefined,
  openerOf: OpenerOf,
  words: Words,
): Shape[] {
  if (cell === undefined) return [shape('td', { colspan: 3 }, ['–'])];
  const max = Math.max(1, ...stepsOf(row).map(({ rate }) => rate.median));
  const style = `--share: ${Math.round((100 * cell.rate.median) / max)}%`;
  const opener = { ...openerOf(row, cell), children: [formatFigure(cell.rate.median, 'per-second')] };
  return [
    shape('td', { class: 'rate', style }, [opener]),
    shape('td', { class: stepTo(row, cell)?.kind ?? '' }, [describeStep(row, cell, words)]),
    shape('td', {}, [words.limiter(cell.limiter)]),
  ];
}
