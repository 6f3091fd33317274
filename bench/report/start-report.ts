import type { Machine } from './machine.js';
import { spread, type Table } from './section.js';

export interface StartResult {
  readonly machine: Machine;
  readonly release: string;
  /** Seconds until the shop was ready. */
  readonly rounds: readonly Readonly<Record<'former' | 'current', number>>[];
}

export function startTable({ rounds }: StartResult): Table {
  const column = (of: (round: StartResult['rounds'][number]) => number, digits: number): string =>
    spread(rounds.map(of), { digits });
  return {
    method:
      'Time from the call of `npm start` until stage 10 is ready, with the build and the data of an earlier start. This version ' +
      `and the last release without a code cache start alternately; median and range of ${rounds.length} rounds. Each ratio is taken within a round.`,
    columns: ['without a code cache, s', 'this version, s', 'ratio', 'aim'],
    rows: [
      [
        column(({ former }) => former, 1),
        column(({ current }) => current, 1),
        column(({ former, current }) => current / former, 2),
        '0.65',
      ],
    ],
  };
}
