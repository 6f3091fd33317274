import { whole } from '#cli/reports/figures.js';
import type { VerifyBenchResult } from '../verify/verify-result.js';
import { gridOf, type Table } from './section.js';

export function verifyTable({ stage, orders, days, cases }: VerifyBenchResult): Table {
  return {
    method: `Time and memory of the check behind \`tristate verify\`. Stage ${stage}, with ${whole(orders)} orders over ${days} days.`,
    ...gridOf(cases, {
      'damaged orders, all found': ({ damaged }) => whole(damaged),
      seconds: ({ seconds }) => seconds.toFixed(1),
      'largest service afterwards, MB': ({ maxResidentBytes }) => (maxResidentBytes / 1e6).toFixed(0),
    }),
  };
}
