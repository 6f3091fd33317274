import { createHistogram } from 'node:perf_hooks';
import { Gauge, type Metric, type Registry } from 'prom-client';
import { formerNames } from '#contract/former-names.js';

/** Exports each renamed metric under its former name too. Both names read the same samples. */
export function addFormerMetrics(registry: Registry): void {
  for (const [name, current] of Object.entries(formerNames.metric)) {
    const metric = registry.getSingleMetric(current);
    if (metric === undefined) throw new Error(`${name} stands for ${current}, which does not exist`);
    registry.registerMetric(
      Object.assign(Object.create(metric) as Metric, { name, help: `Deprecated: use ${current}` }),
    );
  }
}

const statistics = ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const;
const microsecondsPerSecond = 1e6;

/**
 * The gauges `nodejs_eventloop_lag_*` of prom-client, from the delays that the process measures anyway. Its own gauges
 * need a fast timer, whose interval is part of each value. Each gauge covers the time since its last scrape.
 */
export class EventLoopLag {
  private readonly delaysUs = createHistogram({ figures: 2 });

  constructor(registry: Registry) {
    for (const statistic of statistics) {
      const name = `nodejs_eventloop_lag_${statistic}_seconds`;
      registry.removeSingleMetric(name);
      const gauge: Gauge = new Gauge({
        name,
        help: 'Deprecated: use event_loop_delay_seconds',
        registers: [registry],
        collect: () => {
          if (this.delaysUs.count > 0) gauge.set(this.readUs(statistic) / microsecondsPerSecond);
          if (statistic === statistics.at(-1)) this.delaysUs.reset();
        },
      });
    }
  }

  observe(seconds: number): void {
    this.delaysUs.record(Math.max(1, Math.round(seconds * microsecondsPerSecond)));
  }

  private readUs(statistic: (typeof statistics)[number]): number {
    if (statistic === 'p50' || statistic === 'p90' || statistic === 'p99')
      return this.delaysUs.percentile(Number(statistic.slice(1)));
    return this.delaysUs[statistic];
  }
}
