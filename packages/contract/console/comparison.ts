import type { Spread } from './experiment.js';

/** The arguments of `npm run bench -- step`, in the order of the stages. */
export const comparisonNames = [
  'own-database',
  'instances',
  'replicas',
  'search',
  'cache',
  'null-values',
  'shared-cluster',
  'own-clusters',
  'large-machine',
] as const;
export type ComparisonName = (typeof comparisonNames)[number];

/** Two shops that ran side by side, and were measured alternately under the same workload. */
export interface Comparison {
  readonly name: ComparisonName;
  /** ISO 8601. */
  readonly recordedAt: string;
  /** The workload and the CPU quotas, in English. */
  readonly condition: string;
  readonly before: ComparedShop;
  readonly after: ComparedShop;
  /** The rate of `after` divided by the rate of `before`, in each alternation. A ratio below 1 is a loss. */
  readonly ratio: Ratio;
}

export interface Ratio extends Spread {
  /** The number of alternations. */
  readonly turns: number;
  /** The number of alternations whose ratio is on the same side of 1 as the median. */
  readonly agreeing: number;
}

export interface ComparedShop {
  readonly stage: number;
  /** Answered requests a second, in the alternation with the median ratio. */
  readonly perSecond: number;
  /** Requests without their expected response, and orders that were not confirmed. */
  readonly failed: number;
  /**
   * The service or server that was most often short of CPU time, such as `monolith` or `postgres`. It is `computer` if
   * the real cores were full first, and `waiting` if nothing was short of CPU time.
   */
  readonly bottleneck: string;
  /** Instances and servers, without the launcher. */
  readonly processes: number;
  readonly memoryMb: number;
  /** The median latency of a single client's requests, without CPU quotas. */
  readonly loneMs: number;
}
