import type { ComparedShop, Comparison, Ratio } from '#contract/console/comparison.js';
import type { Evolution, MatrixRow } from '#contract/console/evolution.js';
import { sumOf } from '#contract/console/latencies.js';
import { maxOutliers } from '#load/compare-rounds.js';
import { formatFigure, formatRoughly } from '#rendering/figure-text.js';

type RecordedShop = Omit<ComparedShop, 'memoryMb' | 'bottleneck'>;
interface RecordedComparison extends Pick<Comparison, 'name' | 'condition' | 'ratio'> {
  readonly version: string;
  readonly before: RecordedShop;
  readonly after: RecordedShop;
  /** The CPU load of the busiest machine before the step. */
  readonly busyPercent?: number;
}
export type Figures = Partial<
  Pick<Evolution, 'matrix' | 'stages' | 'runs'> & { comparisons: RecordedComparison[] }
>;
export type Side = Partial<RecordedShop> & { readonly stage: number; readonly value: number | null };

/** The shop before and after a step. A step that buys speed has a `ratio`, and any other step a `row` of the matrix. */
export interface ComparedStep extends Partial<Pick<RecordedComparison, 'condition' | 'ratio'>> {
  readonly name: string;
  readonly sides: readonly Side[];
  readonly row?: MatrixRow;
}

/** The stages that buy availability or independence, by the row of the matrix that shows their gain. */
const stageOfRow: Record<string, number> = {
  'instance-dies': 4,
  'database-locked': 8,
  'orders-down': 9,
  'crash-in-order': 10,
};

/** The rule for rounds, on the ratios: all but the outliers lie on one side of 1, and their median by more than 10 %. */
export function verdictOf({ median, turns, agreeing }: Ratio): 'gain' | 'loss' | 'same' {
  if (turns - agreeing > maxOutliers(turns)) return 'same';
  return median > 1.1 ? 'gain' : median < 0.9 ? 'loss' : 'same';
}

export const formatRatio = ({ median }: Pick<Ratio, 'median'>): string => `${median.toFixed(2)} ×`;

/** Returns the command that repeats the measurement. */
export const commandOf = ({ name, row }: ComparedStep): string =>
  row ? `npx tristate run ${row.experiment}` : `npm run bench -- step ${name}`;

/** Returns the recorded comparisons in the order of the stages. */
export function comparedSteps({ matrix = [], stages = [], comparisons = [] }: Figures): ComparedStep[] {
  const faults = matrix.flatMap((row) => {
    const sides = row.cells
      .filter(({ stage }) => [stage, stage + 1].includes(stageOfRow[row.id] ?? 0))
      .map((cell) => ({ ...stages.find(({ stage }) => stage === cell.stage), ...cell }));
    return sides.length === 2 ? { name: row.id, row, sides } : [];
  });
  const rates = comparisons.map((step) => ({
    ...step,
    sides: [step.before, step.after].map((shop) => ({ ...shop, value: shop.perSecond })),
  }));
  return [...faults, ...rates].sort((one, other) => one.sides[1]!.stage - other.sides[1]!.stage);
}

/**
 * Replaces the placeholders in the slides and notes of a built-in talk with recorded measurements. A line is left out
 * if the recordings lack one of its figures or contradict it, so the talk claims nothing that was not measured.
 *
 * - `{gain cache}`, `{loss cache}` and `{same cache}` give the ratio of a comparison, if it has that verdict.
 * - `{cpu cache}` gives the CPU load of the busiest machine before the step.
 * - `{searches 6}` gives the figure of the matrix row `searches` at stage 6.
 * - `{requests:searches 6}` gives the number of requests in the run behind that figure.
 * - `{processes 6}` gives the number of processes at stage 6.
 */
export function fillFigures(text: string, recording: Figures): string {
  const fill = (placeholder: string, kind: string, key: string): string => {
    const { ratio, busyPercent } = recording.comparisons?.find(({ name }) => name === key) ?? {};
    if (ratio && verdictOf(ratio) === kind) return formatRatio(ratio);
    if (busyPercent && kind === 'cpu') return formatFigure(busyPercent, 'percent');
    const processes = recording.stages?.find(({ stage }) => stage === Number(key))?.processes;
    if (processes && kind === 'processes') return String(processes);
    const row = recording.matrix?.find(({ id }) => id === kind.replace('requests:', ''));
    if (kind.startsWith('requests:')) {
      const run = recording.runs?.find(
        (one) => one.experiment === row?.experiment && one.stage === Number(key),
      );
      return run?.course ? String(sumOf(Object.values(run.course.outcomes).flat())) : placeholder;
    }
    const cell = row?.cells.find(({ stage, rating }) => stage === Number(key) && rating !== 'doubtful');
    return row && cell ? formatRoughly(cell.value, row.unit) : placeholder;
  };
  return text.replaceAll(/\{(\S+) (\S+?)\}/g, fill).replaceAll(/^.*\{.*\n?/gm, '');
}
