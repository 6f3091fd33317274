import type { VerifyBenchResult } from '../verify/verify-result.js';
import type { Table } from './section.js';

const verifyHeader = ['damaged orders, all found', 'seconds', 'largest service afterwards, MB'];

function verifyRows({ cases }: VerifyBenchResult): string[][] {
  return cases.map(({ damaged, seconds, maxResidentBytes }) => [
    damaged.toLocaleString('en-US'),
    seconds.toFixed(1),
    (maxResidentBytes / 1e6).toFixed(0),
  ]);
}

function describeVerify({ stage, orders, days }: VerifyBenchResult): string {
  return `Stage ${stage}, with ${orders.toLocaleString('en-US')} orders over ${days} days.`;
}

export function verifyTable(result: VerifyBenchResult): Table {
  const method = `Time and memory of the check behind \`tristate verify\`. ${describeVerify(result)}`;
  return { method, columns: verifyHeader, rows: verifyRows(result) };
}
