import type { MachineLoad, QuotaMethod } from '#contract/machines.js';

export interface ScalingPlan {
  readonly runs: number;
  readonly seconds: number;
  /** Of each service, without the quotas. */
  readonly warmUpSeconds: number;
  /** Of each machine. */
  readonly cores: number;
}

/** One closed loop against a shop with machines. */
export interface Throughput {
  readonly perSecond: number;
  /** Requests without their expected response. */
  readonly failed: number;
  /** Orders that were rejected or stayed pending. `perSecond` includes their responses. */
  readonly unconfirmed: number;
  /** As in `ComparedShop`. */
  readonly bottleneck: string;
  /** Undefined for a shop without CPU quotas. */
  readonly method: QuotaMethod | undefined;
  /** The share of its quota that each machine used, by the machine's name. The busiest machine is first. */
  readonly busyPercent: Readonly<Record<string, number>>;
  /** The detailed load of each machine in `busyPercent`. Only the output of --json has it; `saveResult` omits it. */
  readonly loads?: readonly MachineLoad[];
  /**
   * The idle cores of the computer that runs all simulated machines. If no core is idle, this computer limits the
   * throughput too, and not only the machines' CPU quotas.
   */
  readonly idleCores: number;
}
