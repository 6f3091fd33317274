import type { ComparedShop, Comparison } from '#contract/console/comparison.js';
import type { Evolution, MatrixRow } from '#contract/console/evolution.js';
import type { Spread } from '#contract/console/experiment.js';

export type Figures = Partial<Pick<Evolution, 'matrix' | 'stages'> & { comparisons: Comparison[] }>;
export type Side = Partial<ComparedShop> & { readonly stage: number; readonly value: number | null };

/** The shop before and after a step. A step that buys speed has a `ratio`, and any other step a `row` of the matrix. */
export interface ComparedStep extends Partial<Pick<Comparison, 'condition' | 'ratio'>> {
  readonly name: string;
  readonly sides: readonly Side[];
  readonly row?: MatrixRow;
}

/** The stages that buy availability or independence, by the row of the matrix that shows their gain. */
const stageOfRow: Record<string, number> = { 'instance-dies': 4, 'orders-down': 9, 'crash-in-order': 10 };

/** A ratio within 10 % of 1, or with a range that includes 1, counts as no difference. */
export const verdictOf = ({ min, median, max }: Spread): 'gain' | 'loss' | 'same' =>
  min > 1 && median > 1.1 ? 'gain' : max < 1 && median < 0.9 ? 'loss' : 'same';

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
