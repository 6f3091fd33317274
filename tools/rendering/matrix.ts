import type { Comparison, ComparisonName } from '#contract/console/comparison.js';
import type { MatrixCell, MatrixRow } from '#contract/console/evolution.js';
import { formatFigure, formatRoughly } from './figure-text.js';
import { shape, type Shape } from './shape.js';

/** Short names of the stages, which fit into the column headers of the matrix. */
export const stageNames =
  'Single,DB apart,Cluster,Balancer,Replicas,Search,Cache,DB split,App split,Services'.split(',');

/** The states of a cell, in the order of the legend. The first four mark the stage that makes a difference. */
export const stateNames = {
  cured: 'fixed here',
  eased: 'improved',
  prevented: 'prevented',
  broken: 'broken here',
  good: 'passes',
  partly: 'partly passes',
  bad: 'fails',
  price: 'cost',
  doubtful: 'doubtful run',
  unmeasured: 'not measured',
};
export type CellState = keyof typeof stateNames;
export type Change = Exclude<CellState, MatrixCell['rating'] | 'unmeasured'>;

/** A row of trials, or the row of throughput, which has no experiment, and a comparison behind each cell. */
export interface ShownRow extends Pick<
  MatrixRow,
  'id' | 'pressure' | 'measure' | 'unit' | 'note' | 'version'
> {
  readonly cells: readonly (MatrixCell & { readonly comparison?: ComparisonName })[];
}

/** The displayed content of one cell of the matrix. */
export interface Tile {
  readonly state: CellState;
  /** Absent where the stage changes nothing. */
  readonly figure?: string;
  /** The figure of the stage before, or for `prevented` the figure without the protection. */
  readonly otherwise?: string;
  /** A price as a percentage of the highest price in its row. */
  readonly sharePercent?: number;
}

/** A result of `npm run bench -- step`. */
export interface StepRatio extends Pick<Comparison, 'name' | 'ratio'> {
  readonly version: string;
  readonly after: { readonly stage: number };
}

/** The steps that add machines under the same workload. Single trials cannot measure their gain. */
export const throughputSteps: readonly ComparisonName[] = ['own-database', 'instances'];

/** Puts the row of throughput, which comes from the alternating comparisons, above the recorded rows. */
export function withThroughput(matrix: readonly MatrixRow[], comparisons: readonly StepRatio[]): ShownRow[] {
  const steps = comparisons.filter(({ name }) => throughputSteps.includes(name));
  const [first] = steps;
  if (first === undefined) return [...matrix];
  const cellOf = ({ name, after, ratio }: StepRatio) =>
    ({ stage: after.stage, value: ratio.median, rating: 'good', comparison: name }) as const;
  const overloaded = {
    stage: first.after.stage - 1,
    value: 1,
    rating: 'bad',
    comparison: first.name,
  } as const;
  const row: ShownRow = {
    id: 'throughput',
    pressure: 'A machine is overloaded',
    measure: 'gain in throughput',
    unit: 'factor',
    version: first.version,
    cells: [overloaded, ...steps.map(cellOf)],
  };
  return [row, ...matrix];
}

/** The columns of the matrix. */
export const stagesOf = (rows: readonly ShownRow[]): number[] =>
  [...new Set(rows.flatMap(({ cells }) => cells.map(({ stage }) => stage)))].sort(
    (one, other) => one - other,
  );

/** The releases that the rows were measured with, such as `0.9.0, 0.10.0`. */
export const versionsOf = (rows: readonly ShownRow[]): string =>
  [...new Set(rows.map(({ version }) => version))]
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
    .join(', ');

const ranks: Partial<Record<MatrixCell['rating'], number>> = { bad: 0, partly: 1, good: 2 };

const cellAt = ({ cells }: Pick<ShownRow, 'cells'>, stage: number): MatrixCell | undefined =>
  cells.find((cell) => cell.stage === stage);

/** Returns what the step to `stage` changes in a row. */
export function changeAt(row: Pick<ShownRow, 'cells' | 'unit'>, stage: number): Change | undefined {
  const [before, cell] = [cellAt(row, stage - 1), cellAt(row, stage)];
  if (before === undefined || cell === undefined) return undefined;
  if (row.unit === 'factor') return 'cured';
  const [from, to] = [ranks[before.rating], ranks[cell.rating]];
  if (from === undefined || to === undefined) return undefined;
  if (to < from) return 'broken';
  if (to > from) return cell.rating === 'good' ? 'cured' : 'eased';
  return cell.rating === 'good' && before.unguarded === 0 && cell.unguarded ? 'prevented' : undefined;
}

/** Only a change has a figure, because the differences between the other cells are the noise of single trials. */
export function tileAt(row: ShownRow, stage: number): Tile {
  const [before, cell, after] = [cellAt(row, stage - 1), cellAt(row, stage), cellAt(row, stage + 1)];
  if (cell === undefined) return { state: 'unmeasured' };
  const { value, rating } = cell;
  const figure = row.unit === 'factor' ? `${value?.toFixed(1)}×` : formatRoughly(value, row.unit);
  if (rating === 'doubtful') return { state: rating, figure: `${figure} ?` };
  if (rating === 'price') {
    const max = Math.max(...row.cells.map((one) => one.value ?? 0));
    const sharePercent = Math.round((100 * (value ?? 0)) / (max || 1));
    return { state: rating, sharePercent, ...((!before || !after || value === max) && { figure }) };
  }
  const change = changeAt(row, stage);
  if (change === undefined) {
    // A change of the figure is unknown if no neighbouring stage was measured.
    const neighbour = stage === 1 ? after : before;
    const isAlone = neighbour === undefined || neighbour.rating === 'doubtful';
    return { state: rating, ...(isAlone && { figure }) };
  }
  if (row.unit === 'factor') return { state: change, figure };
  const otherwise = change === 'prevented' ? cell.unguarded : before?.value;
  return { state: change, figure, otherwise: formatRoughly(otherwise ?? null, row.unit) };
}

/** The states that occur in the matrix. */
export function legendOf(rows: readonly ShownRow[]): CellState[] {
  const stages = stagesOf(rows);
  const shown = new Set(rows.flatMap((row) => stages.map((stage) => tileAt(row, stage).state)));
  return (Object.keys(stateNames) as CellState[]).filter((state) => shown.has(state));
}

/** The line above a tile's figure. The style sheet strikes it through if a default has prevented it. */
export const describeOtherwise = ({ state, otherwise = '' }: Tile): string =>
  state === 'prevented' ? otherwise : `${otherwise} →`;

const plot = { width: 640, top: 20, bottom: 100, height: 120 } as const;

/** The figure of a row at each stage, as bars. The bar of `stage` stands out, and a dashed line marks the limit. */
export function drawRow(
  { cells, unit, limit }: Pick<MatrixRow, 'cells' | 'unit' | 'limit'>,
  stage: number,
  title: string,
): Shape {
  const max = Math.max(limit ?? 0, ...cells.map(({ value }) => value ?? 0)) || 1;
  const yOf = (value: number): number => Math.round(plot.bottom - (value / max) * (plot.bottom - plot.top));
  const column = Math.round(plot.width / cells.length);
  const bars = cells.map((cell, index) => {
    const x = index * column + column / 2;
    const y = Math.min(yOf(cell.value ?? 0), plot.bottom - 1);
    return shape('g', { class: cell.stage === stage ? `${cell.rating} chosen` : cell.rating }, [
      shape('rect', { x: x - 20, y, width: 40, height: plot.bottom - y }),
      shape('text', { x, y: Math.min(y, yOf(limit ?? 0)) - 5 }, [formatFigure(cell.value, unit)]),
      shape('text', { x, y: plot.bottom + 16 }, [String(cell.stage)]),
    ]);
  });
  return shape('svg', { viewBox: `0 0 ${plot.width} ${plot.height}`, role: 'img', class: 'row-plot' }, [
    shape('title', {}, [title]),
    ...(limit === undefined ? [] : [shape('path', { d: `M0 ${yOf(limit)}H${plot.width}` })]),
    ...bars,
  ]);
}
