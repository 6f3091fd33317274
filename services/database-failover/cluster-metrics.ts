import { Counter, Gauge } from 'prom-client';
import { sharedCluster } from '#contract/database/cluster-names.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import type { ClusterView } from './domain/describe-cluster.js';

type NamedView = ClusterView & { readonly name: string };

/** The metrics of the shared cluster have no such label. */
const labelsOf = (cluster: string): { cluster?: string } => (cluster === sharedCluster ? {} : { cluster });

/**
 * State of the database clusters as metrics. The gauges read it at each scrape. Metrics named database_… exist
 * in every process, and describe its own view of the servers; these are named cluster_….
 */
export class ClusterMetrics {
  private readonly promotions: Counter<'cluster'>;
  private readonly cloneOrders: Counter<'member'>;

  constructor(private readonly metrics: Metrics) {
    const registers = [metrics.registry];
    this.promotions = new Counter({
      name: 'cluster_promotions_total',
      help: 'Promotions of a replica',
      labelNames: ['cluster'],
      registers,
    });
    this.cloneOrders = new Counter({
      name: 'cluster_clone_orders_total',
      help: 'Requests to clone a replica',
      labelNames: ['member'],
      registers,
    });
  }

  /** Counts the events of one cluster, from 0. */
  countersOf(cluster: string): { promotion: () => void; cloneOrder: (member: string) => void } {
    this.promotions.inc(labelsOf(cluster), 0);
    return {
      promotion: () => this.promotions.inc(labelsOf(cluster)),
      cloneOrder: (member) => this.cloneOrders.inc({ member }),
    };
  }

  show(views: () => readonly NamedView[], isActive: () => boolean): void {
    const registers = [this.metrics.registry];
    const gauge = (name: string, help: string, read: (cluster: ClusterView) => number): void => {
      new Gauge({
        name,
        help,
        labelNames: ['cluster'],
        registers,
        collect() {
          for (const view of views()) this.set(labelsOf(view.name), read(view));
        },
      });
    };
    new Gauge({
      name: 'cluster_failover_active',
      help: 'Whether this instance decides: 1 or 0',
      registers,
      collect() {
        this.set(Number(isActive()));
      },
    });
    gauge('cluster_epoch', 'Number of promotions, from 1', ({ epoch }) => epoch);
    gauge('cluster_lease_left_seconds', 'Time until the lease of the primary ends', ({ leaseLeftMs }) => {
      return leaseLeftMs / 1_000;
    });
    gauge('cluster_synchronous_replicas', 'Replicas that can confirm a write', (cluster) => {
      return cluster.synchronousReplicas;
    });
    const lag = (
      name: string,
      help: string,
      read: (member: ClusterView['members'][number]) => number | null,
    ): void => {
      new Gauge({
        name,
        help,
        labelNames: ['member'],
        registers,
        collect() {
          this.reset();
          for (const member of views().flatMap(({ members }) => members)) {
            const value = read(member);
            if (value !== null) this.set({ member: member.name }, value);
          }
        },
      });
    };
    lag('cluster_replica_lag_bytes', 'Log that a replica has not replayed yet', ({ lagBytes }) => lagBytes);
    lag('cluster_replica_lag_seconds', 'Lag of a replica', ({ lagMs }) =>
      lagMs === null ? null : lagMs / 1_000,
    );
  }
}
