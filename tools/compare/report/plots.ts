import { percentileCurve } from '#load/report/load-html.js';
import { renderPlot } from '#load/report/svg-plot.js';
import { Histogram } from '#protocols/histogram.js';
import { blocksOf, type Round } from '../rule/judge.js';
import type { MeasuredBlock, Slice } from '../send-block.js';

export function histogramOf(blocks: readonly MeasuredBlock[]): Histogram {
  const histogram = new Histogram();
  for (const { latenciesMs } of blocks)
    for (const latencyMs of latenciesMs) histogram.record(1_000 * latencyMs);
  return histogram;
}

/** Latency and errors over time, with a line for each block, and the percentiles. A candidate has one colour in all plots. */
export function renderRacePlots(
  rounds: readonly Round<MeasuredBlock>[],
  names: readonly string[],
  beganAtMs: number,
): string[] {
  const overTime = (
    title: string,
    yLabel: string,
    yScale: 'log' | 'linear',
    pick: (slice: Slice) => number,
  ): string => {
    const lines = names.map((name) => {
      const parts = blocksOf(rounds, name).map(({ slices }) =>
        slices.map((slice) => [(slice.atMs - beganAtMs) / 1_000, pick(slice)] as const),
      );
      return { name, points: parts.flat(), parts };
    });
    return renderPlot({ title, lines, xLabel: 'second of the run', yLabel, yScale });
  };
  const hasErrors = rounds.some((round) => [...round.values()].some(({ errors }) => errors > 0));
  return [
    overTime('Latency over time: the mean of each quarter second', 'ms', 'log', ({ meanMs }) => meanMs),
    ...(hasErrors
      ? [overTime('Errors over time', 'errors in a quarter second', 'linear', ({ errors }) => errors)]
      : []),
    percentileCurve(names.map((name) => ({ name, histogram: histogramOf(blocksOf(rounds, name)) }))),
  ];
}
