import type { CapacityCell, CapacityRow, Evolution } from '#contract/console/evolution.js';
import type { CapacityReport } from '#contract/console/experiment.js';
import { formatFigure } from './figure-text.js';
import { drawRow } from './matrix.js';
import { shape, type Shape } from './shape.js';

/** A search repeats within this factor, so a smaller difference may be chance even if it has appeared in every shop. */
const minFactor = 1.15;

/** More would not fit on a projector. */
const maxDrawnMachines = 4;

/** Browsing, and then the sale. */
export const capacityRowsOf = ({ capacity, sale }: Pick<Evolution, 'capacity' | 'sale'>): CapacityRow[] =>
  [capacity, sale].filter((row) => row !== undefined);

/** The name of a row in links, which is also its field in the recording. */
export const idOf = ({ workload }: CapacityRow): 'capacity' | 'sale' =>
  workload.percent.order === 100 ? 'sale' : 'capacity';

/** Returns the result of one search with its range, such as `594 requests/s (between 540 and 720)`. */
export function formatCapacity({ rate, range }: Pick<CapacityReport, 'rate' | 'range'>): string {
  const text = `${formatFigure(rate, 'count')} requests/s`;
  if (range === undefined || rate === 0) return text;
  if (range.max === null) return `${text} or more`;
  return `${text} (between ${formatFigure(range.min, 'count')} and ${formatFigure(range.max, 'count')})`;
}

/** Returns the median capacity of a stage, in a range that covers the rates of all its shops and the range of their searches. */
export function spreadOf({ rate, range = rate }: CapacityCell): CapacityCell['rate'] {
  return { median: rate.median, min: Math.min(rate.min, range.min), max: Math.max(rate.max, range.max) };
}

export interface CapacityStep {
  readonly before: CapacityCell;
  /** `gain` and `loss` are beyond the spread: the ranges of the two stages do not overlap. */
  readonly kind: 'gain' | 'same' | 'loss';
  /** The change of the median: `+62 %`. */
  readonly percent: string;
}

/** The change since the previous stage. Undefined if that stage is missing, or if either figure is doubtful. */
export function stepTo(row: CapacityRow, own: CapacityCell): CapacityStep | undefined {
  const { stage, rate, doubts } = own;
  const before = row.cells.find((cell) => cell.stage === stage - 1);
  if (before === undefined || before.rate.median === 0 || doubts.length + before.doubts.length > 0)
    return undefined;
  const factor = rate.median / before.rate.median;
  const percent = `${factor < 1 ? '−' : '+'}${Math.round(Math.abs(factor - 1) * 100)} %`;
  // Two stages that count as the same must both be beaten. Otherwise the return from a chance dip would be a gain.
  const previous = stepTo(row, before);
  const references = previous?.kind === 'same' ? [before, previous.before] : [before];
  const factors = references.map((cell) => rate.median / cell.rate.median);
  if (spreadOf(own).min > spreadOf(before).max && Math.min(...factors) > minFactor)
    return { before, kind: 'gain', percent };
  const isLoss = spreadOf(own).max < spreadOf(before).min && Math.max(...factors) < 1 / minFactor;
  return { before, kind: isLoss ? 'loss' : 'same', percent };
}

/** The bar of a stage beside that of the stage before, each with its range, on the scale of the whole row. */
export function drawStep({ cells }: CapacityRow, cell: CapacityCell): Shape {
  const height = 40;
  const max = Math.max(1, ...cells.map((one) => spreadOf(one).max));
  const yOf = (rate: number): number => Math.round(10 * height * (1 - rate / max)) / 10;
  const barOf = (rate: CapacityCell['rate'], x: number, name: string): Shape =>
    shape('g', { class: name }, [
      shape('rect', { x, y: yOf(rate.median), width: 26, height: height - yOf(rate.median) }),
      shape('path', { d: `M${x + 13} ${yOf(rate.min)}V${yOf(rate.max)}` }),
    ]);
  const before = cells.find(({ stage }) => stage === cell.stage - 1);
  return shape(
    'svg',
    { viewBox: `0 0 80 ${height}`, preserveAspectRatio: 'none', class: 'step-plot', 'aria-hidden': 'true' },
    [
      ...(before === undefined ? [] : [barOf(spreadOf(before), 12, 'before')]),
      barOf(spreadOf(cell), 42, 'own'),
    ],
  );
}

/** The capacity of all stages, in which that of `stage` stands out. */
export function drawCapacities({ cells }: CapacityRow, stage: number, title: string): Shape {
  const bars = cells.map((cell) => ({ stage: cell.stage, value: cell.rate.median, rating: 'good' as const }));
  return drawRow({ cells: bars, unit: 'per-second' }, stage, title);
}

/** How busy the busiest machines were, just above the capacity. */
export function drawMachines(cell: CapacityCell, title: string): Shape {
  const machines = cell.machines.slice(0, maxDrawnMachines);
  const [left, width, line] = [110, 470, 19];
  const rows = machines.map(({ name, busyPercent }, index) => {
    const y = index * line;
    return shape('g', { class: index === 0 ? 'busiest' : '' }, [
      shape('text', { x: left - 10, y: y + 13 }, [name]),
      shape('rect', { x: left, y: y + 3, width, height: 12, class: 'quota' }),
      shape('rect', { x: left, y: y + 3, width: (width * busyPercent) / 100, height: 12 }),
      shape('text', { x: left + width + 50, y: y + 13 }, [`${busyPercent} %`]),
    ]);
  });
  return shape('svg', { viewBox: `0 0 640 ${machines.length * line}`, role: 'img', class: 'machines-plot' }, [
    shape('title', {}, [title]),
    ...rows,
  ]);
}
