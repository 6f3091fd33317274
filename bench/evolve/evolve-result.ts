import type { Machine } from '../report/machine.js';

/** One run of `evolve`, as its customers have seen it. */
export interface EvolveCase {
  readonly from: number;
  readonly to: number;
  readonly pastOrders: number;
  readonly seconds: number;
  readonly rowsMoved: number;
  /** As the launcher has measured it. */
  readonly maxPauseMs: number;
  readonly maxLatencyMs: number;
  readonly requests: number;
  readonly failedRequests: number;
  readonly confirmedOrders: number;
}

export interface EvolveBenchResult {
  readonly machine: Machine;
  readonly requestsPerSecond: number;
  readonly cases: readonly EvolveCase[];
}
