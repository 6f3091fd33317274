import type { ExperimentReport, VariantReport } from '#contract/console/experiment.js';
import { doubtMark, formatFigure, formatMedian } from './figure-text.js';
import { shape, type Shape } from './shape.js';

const words = {
  en: { title: 'Share of the requests at each latency', errors: 'errors' },
  zh: { title: '各延迟的请求占比', errors: '错误' },
} as const;
const firstBinMs = 0.1;
const binsPerDecade = 10;
const layout = { left: 220, right: 790, errors: 840, values: 890, width: 1_140, top: 28, row: 42 } as const;
const maxValueWidth = 125;
/** Approximate. A longer name widens the picture to the left. */
const nameSpace = { characters: 20, characterWidth: 10 } as const;
/** A bar is at least this high, so that a single slow request is visible. */
const minBarHeight = 1.5;

const positionOf = (ms: number): number => Math.log10(Math.max(1, ms / firstBinMs)) * binsPerDecade;
export const binOf = (ms: number): number => Math.floor(positionOf(ms));

/** Returns the share of a variant's requests in each bin, and the share of errors, over all rounds. */
function sharesOf({ trials }: VariantReport): { bins: number[]; errors: number } {
  const histograms = trials.flatMap(({ latencies }) => latencies ?? []);
  const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);
  const total = Math.max(1, sum(histograms.flatMap(({ counts, errors }) => [...counts, errors])));
  const length = Math.max(0, ...histograms.map(({ counts }) => counts.length));
  return {
    bins: Array.from({ length }, (_, bin) => sum(histograms.map(({ counts }) => counts[bin] ?? 0)) / total),
    errors: sum(histograms.map(({ errors }) => errors)) / total,
  };
}

const text = (x: number, y: number, className: string, content: string): Shape =>
  shape('text', { x, y, class: className }, [content]);

/**
 * Draws a histogram for each variant on one logarithmic axis, and beside it the figure of the same requests. Each
 * variant has a row, because similar variants would hide each other. Returns undefined if there is no latency.
 */
export function drawDistributions(
  { variants, figures }: ExperimentReport,
  language: 'en' | 'zh' = 'en',
): Shape | undefined {
  const { figure: figureKey, limitMs = Infinity } = variants[0]?.trials[0]?.latencies ?? {};
  const figure = figures.find(({ key }) => key === figureKey);
  const rows = variants.map((variant) => ({ name: variant.name, ...sharesOf(variant) }));
  const usedBins = rows.flatMap(({ bins }) => bins.flatMap((share, bin) => (share > 0 ? bin : [])));
  if (figure === undefined || usedBins.length === 0) return undefined;
  const firstDecade = Math.floor(Math.min(...usedBins) / binsPerDecade);
  const decades = Math.floor(Math.max(...usedBins) / binsPerDecade) + 1 - firstDecade;
  const binWidth = (layout.right - layout.left) / decades / binsPerDecade;
  const xOf = (bin: number): number =>
    Math.round(layout.left + (bin - firstDecade * binsPerDecade) * binWidth);
  const maxShare = Math.max(...rows.flatMap(({ bins, errors }) => [...bins, errors]));
  const maxValue = Math.max(...figure.spreads.map((spread) => spread?.median ?? 0)) || 1;
  const longest = Math.max(...rows.map(({ name }) => name.length));
  const startX = Math.min(0, nameSpace.characters - longest) * nameSpace.characterWidth;
  const bottom = layout.top + rows.length * layout.row;
  const limitX = Math.min(layout.right, Math.max(layout.left, xOf(positionOf(limitMs))));
  const slowArea = { x: limitX, y: layout.top, width: layout.right - limitX, height: bottom - layout.top };
  const axis = Array.from({ length: decades + 1 }, (_, index) => firstDecade + index).flatMap((decade) => [
    shape('path', { d: `M${xOf(decade * binsPerDecade)} ${layout.top}V${bottom + 4}` }),
    text(xOf(decade * binsPerDecade), bottom + 20, 'tick', formatFigure(firstBinMs * 10 ** decade, 'ms')),
  ]);
  const lanes = rows.map(({ name, bins, errors }, index) => {
    const y = layout.top + (index + 1) * layout.row;
    const bar = (x: number, width: number, share: number, className: string): Shape[] => {
      const height = Math.max(minBarHeight, Math.round((share / maxShare) * (layout.row - 5)));
      const tooltip = shape('title', {}, [formatFigure(share * 100, 'percent')]);
      return share === 0
        ? []
        : [shape('rect', { x, y: y - height, width, height, class: className }, [tooltip])];
    };
    const spread = figure.spreads[index] ?? null;
    const width = Math.ceil(((spread?.median ?? 0) / maxValue) * maxValueWidth);
    return shape('g', {}, [
      shape('path', { d: `M${startX} ${y}H${layout.width}` }),
      text(startX, y - 10, '', name),
      ...bins.flatMap((share, bin) => bar(xOf(bin), Math.floor(binWidth) - 1, share, 'success')),
      ...bar(layout.errors, 20, errors, 'failure'),
      shape('rect', { x: layout.values, y: y - 25, width, height: 18 }),
      text(layout.values + width + 8, y - 10, '', formatMedian(spread, figure.unit) + doubtMark(spread)),
    ]);
  });
  return shape(
    'svg',
    { viewBox: `${startX} 0 ${layout.width - startX} ${bottom + 26}`, role: 'img', class: 'distributions' },
    [
      shape('title', {}, [words[language].title]),
      text(layout.left, 16, 'heading', words[language].title),
      text(
        layout.width,
        16,
        'heading end',
        (language === 'zh' ? figure.zh?.key : figure.label) ?? figure.key,
      ),
      text(layout.errors + 10, bottom + 20, 'tick', words[language].errors),
      shape('rect', { ...slowArea, class: 'slow' }),
      ...axis,
      ...lanes,
    ],
  );
}
