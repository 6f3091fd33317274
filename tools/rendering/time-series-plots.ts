import type { TimeSeries } from '#contract/console/experiment.js';
import {
  drawAttempts,
  drawInstances,
  drawLatency,
  drawOutcomes,
  drawPrimaries,
  hasManyErrors,
  instanceColours,
  maxAttemptRateOf,
  maxLatencyOf,
  maxRateOf,
} from './time-series.js';
import type { Shape } from './shape.js';

/** The titles and legends of the plots. The console has a Chinese version. */
export const plotWords = {
  /** The field of a step's mark that has its label in this language. */
  labelField: 'label' as 'label' | 'zh',
  outcomes: 'Requests',
  success: 'success',
  failure: 'failure',
  timeout: 'timeout',
  lost: 'confirmed, then lost',
  damaged: 'confirmed, but damaged',
  primaries: 'Orders that each primary confirmed',
  kept: 'kept',
  oldPrimary: 'old primary',
  newPrimary: 'new primary',
  unknownPrimary: 'primary not known',
  retries: 'Retries',
  attempts: 'attempts sent',
  successes: 'successes received',
  latency: 'p99 latency',
  errors: 'more than 1 % errors',
  instances: 'Responses',
};

type LegendEntry = readonly [className: string, name: string];

export interface Plot {
  readonly title: string;
  readonly legend: readonly LegendEntry[];
  readonly picture: Shape;
}

/**
 * Returns the plots of one trial over time, for the HTML reports and the console.
 *
 * @param compared the time series of all trials, which share the scales and the colours
 */
export function plotTimeSeries(
  series: TimeSeries,
  compared: readonly TimeSeries[],
  words = plotWords,
): Plot[] {
  const plot = (title: string, legend: readonly LegendEntry[], draw: (title: string) => Shape): Plot => ({
    title,
    legend,
    picture: draw(title),
  });
  const entryOf = (name: keyof typeof words): LegendEntry => [name, words[name]];
  const harms = (['lost', 'damaged'] as const).filter((name) => name in series).map(entryOf);
  const maxRate = maxRateOf(compared);
  const marks = series.marks.map((mark) => ({ ...mark, label: mark[words.labelField] ?? mark.label }));
  const plots = [
    plot(words.outcomes, [entryOf('success'), ...harms, entryOf('failure'), entryOf('timeout')], (title) =>
      drawOutcomes({ ...series, marks }, maxRate, title),
    ),
  ];
  if (series.primaries !== undefined) {
    const names = series.primaries.map(({ epoch }, index) =>
      epoch === null ? words.unknownPrimary : index === 0 ? words.oldPrimary : words.newPrimary,
    );
    const legend: LegendEntry[] = harms.length > 0 ? [['success', words.kept], ...harms] : [];
    plots.push(plot(words.primaries, legend, (title) => drawPrimaries(series, compared, names, title)));
  }
  if (series.retries !== undefined) {
    const legend: LegendEntry[] = [
      ['line', words.attempts],
      ['success', words.successes],
    ];
    plots.push(
      plot(words.retries, legend, (title) => drawAttempts(series, maxAttemptRateOf(compared), title)),
    );
  }
  const hasErrors = series.p99Ms.some((_, bin) => hasManyErrors(series, bin));
  plots.push(
    plot(words.latency, hasErrors ? [['failure', words.errors]] : [], (title) =>
      drawLatency(series, maxLatencyOf(compared), title),
    ),
  );
  const instances = [...new Set(compared.flatMap(({ servedBy }) => Object.keys(servedBy)))].sort();
  if (instances.length > 1) {
    const legend = instances
      .map((name, index): LegendEntry => [`instance-${index % instanceColours}`, name])
      .filter(([, name]) => name in series.servedBy);
    plots.push(plot(words.instances, legend, (title) => drawInstances(series, maxRate, instances, title)));
  }
  return plots;
}
