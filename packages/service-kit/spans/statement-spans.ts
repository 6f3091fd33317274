import { currentScope } from '../logging/correlation.js';
import type { SpanOutcome } from '../logging/span.js';
import type { Metrics } from '../metrics/metrics.js';

type Labels = Readonly<Record<string, string>> & { readonly outcome: SpanOutcome };

/**
 * Turns each measured SQL statement and Redis command of a request into a span. These spans have no children, so the
 * clients of the databases need to know nothing of traces.
 */
export function traceStatements(metrics: Metrics): void {
  const measured = [
    { prefix: 'sql', label: 'statement', system: 'postgresql' },
    { prefix: 'redis', label: 'command', system: 'redis' },
  ] as const;
  for (const { prefix, label, system } of measured) {
    const histogram: { observe: (labels: Labels, seconds: number) => void } = metrics[prefix];
    const observe = histogram.observe.bind(histogram);
    histogram.observe = (labels, seconds) => {
      observe(labels, seconds);
      const { span, sharingSpans } = currentScope() ?? {};
      if (span === undefined) return;
      const { [label]: name = prefix, outcome } = labels;
      const attributes = {
        'db.system.name': system,
        [`${prefix}.${label}`]: name,
        [`${prefix}.outcome`]: outcome,
        'tristate.shared_by': sharingSpans?.length,
      };
      for (const parent of sharingSpans ?? [span])
        parent.recordChild({ name, kind: 'client', attributes }, outcome, seconds * 1_000);
    };
  }
}
