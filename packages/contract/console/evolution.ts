import type { FigureUnit, Spread, TrialReport } from './experiment.js';
import type { Counts } from './pulse.js';

/** The same pressures at several stages, as `tristate evolution` measures them. */
export interface Evolution {
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly version: string;
  readonly machine: { readonly cores: number; readonly memoryMb: number };
  readonly load: {
    readonly requestsPerSecond: number;
    readonly seconds: number;
    /** Share of each kind of request. */
    readonly percent: Readonly<Record<string, number>> & { readonly order: number };
  };
  /** The capacity for customers who browse. Leads the matrix. Absent if it was not measured. */
  readonly capacity?: CapacityRow;
  /** The capacity for orders, of the same shops. */
  readonly sale?: CapacityRow;
  /** Under `load`, while an instance dies. */
  readonly stages: readonly StageFigures[];
  readonly matrix: readonly MatrixRow[];
  /** The trials behind the cells. */
  readonly runs: readonly MatrixRun[];
}

/** The capacity of each stage, with a CPU quota for each of its machines. Higher is better. */
export interface CapacityRow extends Pick<Evolution, 'recordedAt' | 'machine'> {
  /** The shipped experiment that defines the workload. */
  readonly experiment: string;
  readonly workload: {
    readonly percent: Evolution['load']['percent'];
    readonly products: number;
    readonly coresPerMachine: number;
    readonly maxP99Ms: number;
  };
  /** The release that was measured. Absent in recordings of earlier releases. */
  readonly version?: string;
  /** One cell for each stage. From stage 8 on each database has its own cluster, and stage 10 batches its orders. */
  readonly cells: readonly CapacityCell[];
  /**
   * Measurements of modified stages, which show how much each change contributes to the difference in capacity between
   * two stages. Absent in recordings of earlier releases.
   */
  readonly variants?: readonly CapacityCell[];
}

/**
 * The modified stages whose capacity is measured too. `shared-cluster` is stage 8 with all databases in one PostgreSQL
 * cluster. `no-batching` is stage 10 with `orders.batching=false`. `large-machine` is stage 2 on one machine with many
 * cores, which shows what more hardware alone achieves.
 */
export type LadderVariant = 'shared-cluster' | 'no-batching' | 'large-machine';

export interface CapacityCell {
  readonly stage: number;
  /** How the stage was modified for this measurement. Set only in the cells of `CapacityRow.variants`. */
  readonly variant?: LadderVariant;
  /** The sum of the quotas of all machines. */
  readonly cores: number;
  /** Instances of all services that serve customers. */
  readonly instances: number;
  /** PostgreSQL clusters. */
  readonly clusters: number;
  /** Requests per second: of each shop, and their spread. */
  readonly rates: readonly number[];
  readonly rate: Spread;
  /**
   * The range in which the capacity lies, in requests per second. Each measured shop gives one range: `min` is the
   * median of their lower ends, and `max` of their upper ends. Absent in recordings of earlier releases.
   */
  readonly range?: { readonly min: number; readonly max: number };
  /**
   * The bottleneck in a word: `app`, `database`, `app + DB`, `primary`, `replicas`, or a service. `computer`: the one that
   * ran all machines and the load. `waiting`: nothing was short of CPU.
   */
  readonly limiter: string;
  /** The same as a sentence. */
  readonly bottleneck: string;
  /** The busiest machines at the lowest rate that was not served. */
  readonly machines: readonly { readonly name: string; readonly busyPercent: number }[];
  /** Signals enforced the quotas instead of the kernel. */
  readonly isStandIn: boolean;
  readonly doubts: readonly string[];
}

/** One figure under one pressure, at every stage. Lower is better. */
export interface MatrixRow {
  readonly id: string;
  readonly pressure: string;
  readonly measure: string;
  /** False for a row that shows a price. */
  readonly isGain: boolean;
  /** The shipped experiment whose load and timeline the runs have. */
  readonly experiment: string;
  readonly unit: FigureUnit;
  /** A stage withstands the pressure up to this value. Absent for a price without a limit. */
  readonly limit?: number;
  /** In the order of `stages`. */
  readonly cells: readonly MatrixCell[];
}

export interface MatrixCell {
  readonly stage: number;
  readonly value: number | null;
  /** price: a cost without a limit. doubtful: the run did not go as planned. */
  readonly rating: 'good' | 'partly' | 'bad' | 'price' | 'doubtful';
}

export interface MatrixRun extends Omit<TrialReport, 'order'> {
  readonly experiment: string;
  readonly stage: number;
}

export interface StageFigures {
  readonly stage: number;
  /** Requests by outcome. */
  readonly outcomes: Counts;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Instance that was killed, and the time since the start of the load. */
  readonly killed: string;
  readonly killedAtMs: number;
  /** Longest time without a confirmed order after the fault. */
  readonly maxGapMs: number;
  /** Confirmed orders in each tenth of a second. */
  readonly confirmed: readonly number[];
  /** Processes and servers, without the launcher. */
  readonly processes: number;
  readonly memoryMb: number;
  readonly invariants: { readonly ok: boolean; readonly count: number };
  /** False if requests were sent late, for example while an instance was missing: the figures are then less exact. */
  readonly wasOnTime: boolean;
}
