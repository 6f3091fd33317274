import type { ReleaseResult, ReleaseRound } from '../release/release-bench.js';
import { spread, type Table } from './section.js';

interface Row {
  readonly name: string;
  readonly digits: number;
  readonly aim: string;
  /** @param throughput the higher one of both versions, so that a slow closed loop cannot raise a share */
  readonly of: (round: ReleaseRound, throughput: number) => number;
}

const rows: readonly Row[] = [
  { name: '`npm start` with new data, s', digits: 1, aim: '7', of: (round) => round.startSeconds },
  { name: 'experiment beyond its load, s', digits: 1, aim: '15', of: (round) => round.overheadSeconds },
  { name: 'throughput, orders/s', digits: 0, aim: '', of: (round) => round.throughput },
  { name: 'in time during the overload, orders/s', digits: 0, aim: '', of: (round) => round.goodput },
  {
    name: 'in time, % of the higher throughput of the round',
    digits: 0,
    aim: '80',
    of: ({ goodput }, throughput) => (100 * goodput) / throughput,
  },
];

export function releaseTable({ rounds }: ReleaseResult): Table {
  return {
    method:
      `This version and the previous release are measured alternately; median and range of ${rounds.length} rounds. ` +
      'The experiment has one trial at stage 5, with 10 s of load. The overload lab of that release loads both shops: it takes the ' +
      'throughput of 48 visitors in a closed loop, and offers four times as much with load shedding. Each ratio is taken within a round.',
    columns: ['figure', 'previous release', 'this version', 'ratio', 'aim'],
    rows: rows.map(({ name, digits, aim, of }) => {
      const pairs = rounds.map(({ former, current }) => {
        const throughput = Math.max(former.throughput, current.throughput);
        return { former: of(former, throughput), current: of(current, throughput) };
      });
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
