import type { Machine } from './machine.js';
import { spread, type Table } from './section.js';

export interface OrderRateResult {
  readonly machine: Machine;
  readonly release: string;
  readonly customers: number;
  readonly warmUpSeconds: number;
  readonly seconds: number;
  /** Orders a second. */
  readonly rounds: readonly Readonly<Record<'former' | 'current', number>>[];
}

export function orderRateTable({ customers, warmUpSeconds, seconds, rounds }: OrderRateResult): Table {
  return {
    method:
      `Sagas of ${customers} customers in a closed loop, in the shop of \`npm start\` with its shared cluster. This version and the last release without layouts ` +
      `run alternately, each time in a new shop, for ${seconds} s after ${warmUpSeconds} s of warm-up; median and range of ${rounds.length} rounds. Each ratio is taken within a round.`,
    columns: ['without layouts, orders/s', 'this version, orders/s', 'ratio', 'aim'],
    rows: [
      [
        spread(rounds.map(({ former }) => former)),
        spread(rounds.map(({ current }) => current)),
        spread(
          rounds.map(({ former, current }) => current / former),
          { digits: 2 },
        ),
        '0.95',
      ],
    ],
  };
}
