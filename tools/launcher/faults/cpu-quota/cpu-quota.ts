import type { QuotaMethod } from '#contract/machines.js';

export interface LimitedMachine {
  readonly name: string;
  readonly cores: number;
  /** Children of these processes count too. */
  readonly pids: readonly number[];
}

/** A way to limit the CPU time of machines. */
export interface CpuQuota {
  readonly method: QuotaMethod;
  /** The control group that holds those of the machines. */
  readonly cgroup?: string;
  /** Replaces all limits. A machine that is missing has none. */
  set(machines: readonly LimitedMachine[]): void;
  /** Ends all limits for good. */
  close(): void;
}
