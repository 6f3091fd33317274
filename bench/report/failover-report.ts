import { whole } from '#cli/reports/figures.js';
import { median } from '#load/median.js';
import type { FailoverResult } from '../failover/failover-bench.js';
import type { Table } from './section.js';

export function failoverTable({ cases }: FailoverResult): Table {
  const gaps = cases.map(({ rounds }) =>
    rounds.map(({ writeGapMs }) => writeGapMs).sort((one, other) => one - other),
  );
  const medians = gaps.map(median);
  const seconds = (ms = 0): string => (ms / 1_000).toFixed(1);
  return {
    method:
      'The primary is killed while eight customers order and transfer under saga, TCC, 2PC and 3PC. Each commit waits for one of ' +
      'two replicas. The *write gap* is the longest time without a confirmation, including the pause of up to 1 s before a retry. ' +
      'A lost order would fail the run.',
    columns: ['failover', 'rounds', 'confirmed', 'write gap s, median', 'range', 'ratio'],
    rows: cases.map(({ name, rounds }, index) => [
      name,
      String(rounds.length),
      whole(rounds.reduce((sum, { confirmed }) => sum + confirmed, 0)),
      seconds(medians[index]),
      `${seconds(gaps[index]?.[0])} to ${seconds(gaps[index]?.at(-1))}`,
      ((medians[index] ?? 0) / (medians[0] ?? 1)).toFixed(1),
    ]),
  };
}
