import type { ExperimentEvent, ExperimentReport } from '#contract/console/experiment.js';
import type { ExperimentRunEvent } from '#contract/console/experiment-runs.js';

/** Wraps a line of `tristate run --events`, so that the console follows it like that of a lab. It has no time. */
export function toRunEvent(event: ExperimentEvent): ExperimentRunEvent {
  const wrapped = { atMs: 0, code: event.kind, event };
  if (event.kind === 'invalid' || event.kind === 'unfinished')
    return { ...wrapped, kind: 'verdict', ok: false };
  if (event.kind !== 'report') return { ...wrapped, kind: 'step' };
  const report = withoutOrders(event.report);
  return { ...wrapped, kind: 'verdict', ok: report.verdict === 'holds', event: { kind: 'report', report } };
}

/** Every page that connects receives the latest run, and only the HTML report draws the orders. */
function withoutOrders(report: ExperimentReport): ExperimentReport {
  const variants = report.variants.map((variant) => ({
    ...variant,
    trials: variant.trials.map(({ order: _order, ...trial }) => trial),
  }));
  return { ...report, variants };
}
