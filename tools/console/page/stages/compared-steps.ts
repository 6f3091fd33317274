import type { ComparedShop, Comparison, Ratio } from '#contract/console/comparison.js';
import type { Evolution, MatrixRow } from '#contract/console/evolution.js';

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

/**
 * A difference counts if it exceeds 10 %, and passes a sign test: 9 of 9 turns must agree, 12 of 13, or 17 of 19. Equal
 * shops pass that test in less than 0.4 % of such runs. The range would not serve, because it widens with more turns.
 */
export function verdictOf({ median, turns, agreeing }: Ratio): 'gain' | 'loss' | 'same' {
  if (turns - agreeing > Math.max(0, (turns - 9) / 4)) return 'same';
  return median > 1.1 ? 'gain' : median < 0.9 ? 'loss' : 'same';
}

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
