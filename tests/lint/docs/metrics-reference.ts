import { collectDefaultMetrics, Registry } from 'prom-client';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { registerInvariantMetrics } from '#services/control-plane/adapters/invariant-metrics.js';
import { ClusterMetrics } from '#services/database-failover/cluster-metrics.js';
import { StoreMetrics } from '#services/store/adapters/store-metrics.js';

/** Rows of the metrics that the processes register, without those of Node itself. */
export function metricsByProcess() {
  const ofNode = new Registry();
  collectDefaultMetrics({ register: ofNode });
  const rowsOf = (registry) =>
    registry
      .getMetricsAsArray()
      .filter(
        ({ name, help }) => ofNode.getSingleMetric(name) === undefined && !help.startsWith('Deprecated'),
      )
      .toSorted((one, other) => (one.name < other.name ? -1 : 1))
      .map(({ name, type, labelNames, help }) => [`\`${name}\``, type, labelNames.join(', '), help]);

  const ofControlPlane = new Registry();
  registerInvariantMetrics(ofControlPlane);
  const ofFailover = new Registry();
  // Gauges read their source only when they are scraped.
  new ClusterMetrics({ registry: ofFailover }).show();
  const store = new StoreMetrics('store-1');
  store.follow({ onLeaderChange: () => undefined });
  return {
    Services: rowsOf(new Metrics({ service: 'order', process: 'order-1' }).registry),
    'Control plane': rowsOf(ofControlPlane),
    'Database failover': rowsOf(ofFailover),
    'Replicated store': rowsOf(store.registry),
  };
}
