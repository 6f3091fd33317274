import type { OrderRateResult } from '../release/order-rate-bench.js';
import type { ReleaseRound } from '../release/release-bench.js';
import type { Comparison, OfVersions } from '../release/versions.js';
import { spread, type Table } from './section.js';

/** Returns three cells: the earlier release's figure, this version's figure, and their ratio. */
function compare(rounds: readonly OfVersions<number>[], digits: number): string[] {
  const former = rounds.map((round) => round.former);
  const current = rounds.map((round) => round.current);
  const ratios = rounds.map((round) => round.current / round.former);
  return [spread(former, { digits }), spread(current, { digits }), spread(ratios, { digits: 2 })];
}

export function releaseTable({ rounds }: Comparison<ReleaseRound>): Table {
  const pairsOf = (figure: keyof ReleaseRound): OfVersions<number>[] =>
    rounds.map(({ former, current }) => ({ former: former[figure], current: current[figure] }));
  return {
    method:
      `This version and version 0.2.0 are measured alternately; median and range of ${rounds.length} rounds. ` +
      'The experiment has one trial at stage 5, with 10 s of load. Each ratio is taken within a round.',
    columns: ['figure', '0.2.0', 'this version', 'ratio', 'aim'],
    rows: [
      ['`npm start` with new data, s', ...compare(pairsOf('startSeconds'), 1), '7'],
      ['experiment beyond its load, s', ...compare(pairsOf('overheadSeconds'), 1), '15'],
    ],
  };
}

export function startTable({ rounds }: Comparison<number>): Table {
  return {
    method:
      'Time from the call of `npm start` until stage 10 is ready, with the build and the data of an earlier start. This version ' +
      `and the last release without a code cache start alternately; median and range of ${rounds.length} rounds. Each ratio is taken within a round.`,
    columns: ['without a code cache, s', 'this version, s', 'ratio', 'aim'],
    rows: [[...compare(rounds, 1), '0.65']],
  };
}

export function orderRateTable({ customers, warmUpSeconds, seconds, rounds }: OrderRateResult): Table {
  return {
    method:
      `Sagas of ${customers} customers in a closed loop, in the shop of \`npm start\` with its shared cluster. This version and the last release without layouts ` +
      `run alternately, each time in a new shop, for ${seconds} s after ${warmUpSeconds} s of warm-up; median and range of ${rounds.length} rounds. Each ratio is taken within a round.`,
    columns: ['without layouts, orders/s', 'this version, orders/s', 'ratio', 'aim'],
    rows: [[...compare(rounds, 0), '0.95']],
  };
}
