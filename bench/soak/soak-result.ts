import type { Machine } from '../report/machine.js';
import type { Memory } from '../shop/service-memory.js';

export interface TableSize {
  readonly rows: number;
  /** On disk, with indexes and deleted rows. */
  readonly bytes: number;
}

export interface SoakSample {
  readonly atMs: number;
  /** Orders so far. */
  readonly orders: number;
  /** By the name of the table, summed over all services. */
  readonly tables: Readonly<Record<string, TableSize>>;
  /** By process. */
  readonly memory: Readonly<Record<string, Memory>>;
}

export interface SoakResult {
  readonly machine: Machine;
  readonly stage: number;
  readonly durationMs: number;
  readonly retentionMs: number;
  /** Number of orders by protocol and outcome, such as `tcc CONFIRMED`. */
  readonly outcomes: Readonly<Record<string, number>>;
  readonly samples: readonly SoakSample[];
  /** Processes that were replaced during the run, which resets their memory. */
  readonly restarted: readonly string[];
  /** The invariants that did not hold at the end. */
  readonly violated: readonly string[];
}
