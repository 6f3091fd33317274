import type { ReleaseResult, ReleaseRound } from '../release/release-bench.js';
import { spread, type Table } from './section.js';

interface Row {
  readonly name: string;
  readonly digits: number;
  readonly aim: string;
  readonly of: (round: ReleaseRound) => number;
}

const rows: readonly Row[] = [
  { name: '`npm start` with new data, s', digits: 1, aim: '7', of: (round) => round.startSeconds },
  { name: 'experiment beyond its load, s', digits: 1, aim: '15', of: (round) => round.overheadSeconds },
];

export function releaseTable({ rounds }: ReleaseResult): Table {
  return {
    method:
      `This version and version 0.2.0 are measured alternately; median and range of ${rounds.length} rounds. ` +
      'The experiment has one trial at stage 5, with 10 s of load. Each ratio is taken within a round.',
    columns: ['figure', '0.2.0', 'this version', 'ratio', 'aim'],
    rows: rows.map(({ name, digits, aim, of }) => {
      const pairs = rounds.map(({ former, current }) => ({ former: of(former), current: of(current) }));
      const ofVersion = (version: 'former' | 'current'): string =>
        spread(
          pairs.map((pair) => pair[version]),
          { digits },
        );
      const ratios = pairs.map(({ former, current }) => current / former);
      return [name, ofVersion('former'), ofVersion('current'), spread(ratios, { digits: 2 }), aim];
    }),
  };
}
