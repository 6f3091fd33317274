import type { CapacityReport } from '#contract/console/experiment.js';
import { formatFigure } from './figure-text.js';

/** Returns the result of one search with its range, such as `594 requests/s (between 540 and 720)`. */
export function formatCapacity({ rate, range }: Pick<CapacityReport, 'rate' | 'range'>): string {
  const text = `${formatFigure(rate, 'count')} requests/s`;
  if (range === undefined || rate === 0) return text;
  if (range.max === null) return `${text} or more`;
  return `${text} (between ${formatFigure(range.min, 'count')} and ${formatFigure(range.max, 'count')})`;
}
