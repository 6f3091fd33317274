import type { MatrixCell, MatrixRow } from '#contract/console/evolution.js';

const ranks: Partial<Record<MatrixCell['rating'], number>> = { bad: 0, partly: 1, good: 2 };

/** The change of a figure since the previous stage. */
export function changeAt({ cells }: MatrixRow, index: number): 'cured' | 'eased' | 'broken' | undefined {
  const [before, cell] = [cells[index - 1], cells[index]];
  if (cell === undefined || before?.stage !== cell.stage - 1) return undefined;
  const [from, to] = [ranks[before.rating], ranks[cell.rating]];
  if (from === undefined || to === undefined || from === to) return undefined;
  if (to < from) return 'broken';
  return cell.rating === 'good' ? 'cured' : 'eased';
}

/** The value of a cell as a share of the highest one in its row, for the bar of a price. */
export function cellStyleOf({ cells }: MatrixRow, index: number): string {
  const max = Math.max(...cells.map(({ value }) => value ?? 0));
  return `--share: ${max === 0 ? 0 : Math.round(((cells[index]?.value ?? 0) / max) * 100)}%`;
}
