import { renderTable } from '#cli/text-table.js';
import type { LoadTesterResult } from '../load-tester/load-tester-result.js';
import type { Table } from './section.js';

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

export function closedLoopTable(result: LoadTesterResult): Table {
  return {
    method: `The highest rate of \`tristate load\` and of wrk against the same bare HTTP server, in turn. Each round takes ${result.seconds} s.`,
    columns: closedLoopHeader(result),
    rows: closedLoopRows(result),
  };
}

export function openLoopTable(result: LoadTesterResult): Table {
  return {
    method:
      'Requests at a fixed rate against a bare HTTP server. *Sent* is the share that left within the run, and *delay* how ' +
      `late they left. The p99 is computed a second time from the log of all requests. Each round takes ${result.seconds} s.`,
    columns: openLoopHeader,
    rows: openLoopRows(result),
  };
}
