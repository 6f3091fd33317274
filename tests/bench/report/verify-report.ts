import type { VerifyBenchResult } from '../verify/verify-result.js';

export const verifyHeader = ['damaged orders, all found', 'seconds', 'largest service afterwards, MB'];

export function verifyRows({ cases }: VerifyBenchResult): string[][] {
  return cases.map(({ damaged, seconds, maxResidentBytes }) => [
    damaged.toLocaleString('en-US'),
    seconds.toFixed(1),
    (maxResidentBytes / 1e6).toFixed(0),
  ]);
}

export function describeVerify({ stage, orders, days }: VerifyBenchResult): string {
  return `Stage ${stage}, with ${orders.toLocaleString('en-US')} orders over ${days} days.`;
}
