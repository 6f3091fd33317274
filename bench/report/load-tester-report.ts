import { renderTable } from '#cli/text-table.js';
import { median } from '#load/median.js';
import type { LoadTesterResult } from '../load-tester/load-tester-result.js';
import { spread, type Table } from './section.js';

export function renderLoadTesterReport(result: LoadTesterResult): string {
  return [
    renderTable(closedLoopHeader(result), closedLoopRows(result)),
    `Median ratio ${result.highest.ratio.toFixed(2)}`,
    '',
    renderTable(openLoopHeader, openLoopRows(result)),
  ].join('\n');
}

function closedLoopHeader({ connections }: Pick<LoadTesterResult, 'connections'>): string[] {
  return [`closed loop, ${connections} connections`, 'wrk/s', 'tristate load/s', 'ratio (aim: 0.9)'];
}

function closedLoopRows({ highest }: Pick<LoadTesterResult, 'highest'>): string[][] {
  return highest.rounds.map(({ wrkPerSecond, loadPerSecond }, round) => [
    `round ${round + 1}`,
    wrkPerSecond.toFixed(0),
    loadPerSecond.toFixed(0),
    (loadPerSecond / wrkPerSecond).toFixed(2),
  ]);
}

const openLoopHeader = [
  'open loop',
  'round',
  'sent (aim: 99 %)',
  'delay p99 ms (aim: 2)',
  'p99 ms',
  'p99 ms from the log',
  'errors',
];

function openLoopRows({ rates }: Pick<LoadTesterResult, 'rates'>): string[][] {
  return rates.flatMap(({ rate, rounds }) =>
    rounds.map(({ sentShare, sendDelayP99Ms, p99Ms, reckonedP99Ms, errors }, round) => [
      `${rate}/s`,
      String(round + 1),
      `${(sentShare * 100).toFixed(2)} %`,
      sendDelayP99Ms.toFixed(2),
      p99Ms.toFixed(2),
      reckonedP99Ms.toFixed(2),
      String(errors),
    ]),
  );
}

export function closedLoopTable({ connections, highest: { rounds }, seconds }: LoadTesterResult): Table {
  const wrk = rounds.map(({ wrkPerSecond }) => wrkPerSecond);
  const load = rounds.map(({ loadPerSecond }) => loadPerSecond);
  const ratios = rounds.map(({ wrkPerSecond, loadPerSecond }) => loadPerSecond / wrkPerSecond);
  return {
    method:
      `The highest rate of \`tristate load\` and of wrk against the same bare HTTP server, in turn, with ${connections} ` +
      `connections. Median and range of ${rounds.length} rounds of ${seconds} s.`,
    columns: closedLoopHeader({ connections }).slice(1),
    rows: [[spread(wrk), spread(load), spread(ratios, { digits: 2 })]],
  };
}

export function openLoopTable({ rates, seconds }: LoadTesterResult): Table {
  return {
    method:
      'Requests at a fixed rate against a bare HTTP server. *Sent* is the share that left within the run, and *delay* how ' +
      `late they left. The p99 is computed a second time from the log of all requests. Medians of rounds of ${seconds} s.`,
    columns: openLoopHeader.filter((column) => column !== 'round'),
    rows: rates.map(({ rate, rounds }) => [
      `${rate}/s`,
      `${(median(rounds.map(({ sentShare }) => sentShare)) * 100).toFixed(2)} %`,
      spread(
        rounds.map(({ sendDelayP99Ms }) => sendDelayP99Ms),
        { digits: 2 },
      ),
      median(rounds.map(({ p99Ms }) => p99Ms)).toFixed(2),
      median(rounds.map(({ reckonedP99Ms }) => reckonedP99Ms)).toFixed(2),
      String(rounds.reduce((sum, { errors }) => sum + errors, 0)),
    ]),
  };
}
