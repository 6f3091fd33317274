import type { Counter, Gauge, Histogram } from 'prom-client';
import type { DatabaseConfig } from './config.js';

/** Metrics of this package. The process registers them. */
export interface DatabaseMetrics {
  /** Calls and states of the servers, for the topology. */
  readonly traffic: {
    countCall(server: string, outcome: 'success' | 'failure' | 'timeout'): void;
    noteServer(server: string, state: 'responding' | 'down' | 'silent'): void;
    noteLease(server: string, state: 'valid' | 'expired' | undefined): void;
  };
  readonly sql: Histogram<'statement' | 'outcome'>;
  readonly reads: Counter<'level' | 'from'>;
  readonly readsGivenUp: Counter<'from'>;
  readonly readWaits: Counter<'outcome'>;
  readonly databasePrimary: Gauge<'member'>;
  readonly databaseEpoch: Gauge<'cluster'>;
  readonly databasePrimaryChanges: Counter<'change'>;
  readonly replicaLagSeconds: Gauge<'member'>;
  readonly replicaLagBytes: Gauge<'member'>;
  readonly databaseWritesRefused: Counter<'code'>;
  readonly databaseWritesUnconfirmed: Counter;
  readonly databaseAnswersDiscarded: Counter;
}

/** The only cluster of a shop has no label. */
export function clusterLabel({ cluster }: DatabaseConfig): { cluster?: string } {
  return cluster === undefined ? {} : { cluster };
}
