import type { ConsistencyLevel } from '#contract/choices.js';
import { ruledOut, sessionAnomalies, type Anomaly } from '#protocols/consistency/guarantees.js';
import type { Finding, HistoryReport, StaleAge } from '#protocols/consistency/history-checker.js';

import type { ExperimentResult } from './experiment.js';
import type { JudgedReads } from './shop-history.js';

interface Latency {
  readonly p50: number;
  readonly p99: number;
}

/** Figures of the reads under one level. */
export interface ReadsReport {
  readonly reads: number;
  readonly stale: number;
  readonly anomalies: Readonly<Record<Anomaly, number>>;
  readonly staleAgeMs: StaleAge;
  readonly mostVersionsBehind: number;
  readonly latencyMs: Latency;
  readonly servers: HistoryReport['readsByServer'];
  readonly refused: Readonly<Record<string, number>>;
  readonly sessionsLost: number;
}

export interface ConsistencyReport extends ReadsReport {
  readonly level: ConsistencyLevel;
  readonly strategy: string | null;
  /** Anomalies that the level excludes. */
  readonly ruledOut: readonly Anomaly[];
  /**
   * Reads that violated the guarantee of the level. Under `eventual`, which guarantees almost nothing, reads that
   * violated a guarantee of sessions.
   */
  readonly violations: number;
  /** True if no read violated the guarantee of the level. */
  readonly kept: boolean;
  readonly writes: number;
  readonly lostWrites: number;
  readonly doubtfulWrites: number;
  readonly lag: { readonly member: string; readonly lagMs: number } | null;
  /** From the last acknowledged write until every replica showed it. */
  readonly convergenceMs: number | null;
  readonly durationMs: number;
  /** Reads under `eventual` in the same run, at the same time. */
  readonly eventual: ReadsReport | null;
  readonly findings: readonly Finding[];
}

export interface ExperimentTerms {
  readonly level: ConsistencyLevel;
  readonly strategy?: string | undefined;
  readonly lag?: { readonly member: string; readonly lagMs: number } | undefined;
}

export function reportOf(
  { history, durationMs, convergenceMs }: ExperimentResult,
  { level, strategy, lag }: ExperimentTerms,
): ConsistencyReport {
  const { judged, control } = history;
  const broken = ruledOut[level];
  const counted = level === 'eventual' ? [...broken, ...sessionAnomalies] : broken;
  return {
    level,
    strategy: strategy ?? null,
    ...readsReport(judged),
    ruledOut: broken,
    violations: judged.checker.readsWithAnyOf(counted),
    kept: judged.checker.readsWithAnyOf(broken) === 0,
    writes: history.writes,
    lostWrites: history.lostWrites,
    doubtfulWrites: history.doubtfulWrites,
    lag: lag ?? null,
    convergenceMs: convergenceMs ?? null,
    durationMs,
    eventual: control.count === 0 ? null : readsReport(control),
    findings: judged.checker.report().findings,
  };
}

function readsReport({ checker, latencies, refused, sessionsLost }: JudgedReads): ReadsReport {
  const { reads, anomalies: counts, staleAgeMs, maxVersionsBehind, readsByServer } = checker.report();
  return {
    reads,
    stale: counts.stale,
    anomalies: counts,
    staleAgeMs,
    mostVersionsBehind: maxVersionsBehind,
    latencyMs: { p50: latencies.quantileUs(0.5) / 1000, p99: latencies.quantileUs(0.99) / 1000 },
    servers: readsByServer,
    refused,
    sessionsLost,
  };
}
