import { median } from '#load/median.js';
import type { LoadTesterResult, RateFigures, RateRound } from '../load-tester/load-tester-result.js';
import { gridOf, spread, type Report, type Table } from './section.js';

export function loadTesterReport(result: LoadTesterResult): Report {
  return [closedLoopTable(result), openLoopTable(result)];
}

export function closedLoopTable({ connections, highest: { rounds }, seconds }: LoadTesterResult): Table {
  const wrk = rounds.map(({ wrkPerSecond }) => wrkPerSecond);
  const load = rounds.map(({ loadPerSecond }) => loadPerSecond);
  const ratios = rounds.map(({ wrkPerSecond, loadPerSecond }) => loadPerSecond / wrkPerSecond);
  return {
    method:
      `The highest rate of \`tristate load\` and of wrk against the same bare HTTP server, in turn, with ${connections} ` +
      `connections. Median and range of ${rounds.length} rounds of ${seconds} s.`,
    columns: ['wrk/s', 'tristate load/s', 'ratio (aim: 0.9)'],
    rows: [[spread(wrk), spread(load), spread(ratios, { digits: 2 })]],
  };
}

export function openLoopTable({ rates, seconds }: LoadTesterResult): Table {
  const valuesOf = ({ rounds }: RateFigures, figure: keyof RateRound): number[] =>
    rounds.map((round) => round[figure]);
  return {
    method:
      'Requests at a fixed rate against a bare HTTP server. *Sent* is the share that left within the run, and *delay* how ' +
      `late they left. The p99 is computed a second time from the log of all requests. Medians of rounds of ${seconds} s.`,
    ...gridOf(rates, {
      'open loop': ({ rate }) => `${rate}/s`,
      'sent (aim: 99 %)': (one) => `${(median(valuesOf(one, 'sentShare')) * 100).toFixed(2)} %`,
      'delay p99 ms (aim: 2)': (one) => spread(valuesOf(one, 'sendDelayP99Ms'), { digits: 2 }),
      'p99 ms': (one) => median(valuesOf(one, 'p99Ms')).toFixed(2),
      'p99 ms from the log': (one) => median(valuesOf(one, 'reckonedP99Ms')).toFixed(2),
      errors: (one) => valuesOf(one, 'errors').reduce((sum, errors) => sum + errors, 0),
    }),
  };
}
