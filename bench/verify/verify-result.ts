import type { Machine } from '../report/machine.js';
import type { CpuSeconds } from '../shop/cpu-time.js';

export interface VerifyCase {
  /** Number of orders with a wrong debit and a wrong movement of stock. */
  readonly damaged: number;
  readonly seconds: number;
  readonly cpuSeconds: CpuSeconds;
  /** Of the largest process of a service, right after the check. */
  readonly maxResidentBytes: number;
}

export interface VerifyBenchResult {
  readonly machine: Machine;
  readonly stage: number;
  readonly orders: number;
  readonly days: number;
  readonly cases: readonly VerifyCase[];
}
