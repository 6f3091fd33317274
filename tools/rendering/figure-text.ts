import type { FigureUnit, Spread } from '#contract/console/experiment.js';

/** Three significant digits below 100, and whole numbers above. A value above 0 never reads as 0. */
function digits(value: number): string {
  const options =
    value >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: value < 1 ? 2 : 3 };
  return value.toLocaleString('en', options);
}

/** The number of a figure, and its unit. Times and memory take the unit that suits `scale`. */
function partsOf(value: number, unit: FigureUnit, scale = value): [number: string, unit: string] {
  switch (unit) {
    case 'ms':
      return scale >= 1_000 ? [digits(value / 1_000), ' s'] : [digits(value), ' ms'];
    case 'percent':
      // A share below 100 % never reads as all.
      return [digits(value < 100 ? Math.min(value, 99.9) : value), ' %'];
    case 'mb':
      return scale >= 1_000 ? [digits(value / 1_000), ' GB'] : [digits(value), ' MB'];
    case 'per-second':
      return [digits(value), '/s'];
    case 'factor':
      return [digits(value), '×'];
    case 'count':
    case 'per-request':
      return [digits(value), ''];
  }
}

export function formatFigure(value: number | null, unit: FigureUnit): string {
  return value === null ? '–' : partsOf(value, unit).join('');
}

/** A figure as exact as a single trial supports: counts and percentages are whole, and the rest has one digit. */
export function formatRoughly(value: number | null, unit: FigureUnit): string {
  if (value === null) return formatFigure(value, unit);
  const isWhole = (unit === 'count' || unit === 'percent') && value >= 1;
  const rounded = isWhole ? Math.round(value) : Number(value.toPrecision(1));
  return formatFigure(unit === 'percent' && value < 100 ? Math.min(rounded, 99) : rounded, unit);
}

/** `12–15 ms`; empty if all rounds read the same. */
export function formatRange({ min, max }: Spread, unit: FigureUnit): string {
  const [[low], [high, sign]] = [partsOf(min, unit, max), partsOf(max, unit)];
  return low === high ? '' : `${low}–${high}${sign}`;
}

/** `13 ms`, or `≥ 19 s` for a lower bound. */
export function formatMedian(spread: Spread | null, unit: FigureUnit): string {
  return (spread?.isLowerBound ? '≥ ' : '') + formatFigure(spread?.median ?? null, unit);
}

/** `13 ms (12–15 ms)` */
export function formatSpread(spread: Spread | null, unit: FigureUnit): string {
  const range = spread === null ? '' : formatRange(spread, unit);
  return formatMedian(spread, unit) + (range === '' ? '' : ` (${range})`);
}

export const doubtMark = (spread: Spread | null): string => (spread?.isDoubtful ? ' (?)' : '');
