import { baseLab, type BaseResult } from './lab.js';
import { reachedFactor, type Ending, type KindSummary, type Summary } from './tally.js';
import { alignColumns } from '#rendering/text-table.js';
import { describeInvariants } from '#rendering/describe-verdict.js';
import { whole } from '#rendering/figures.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';
import { en } from './texts.js';

export const baseReport: LabReport = labReport(baseLab, {
  summary: 'overload the shop, with and without load shedding, and count responses in time',
  params: {
    seconds: 'duration of each load',
    factor: 'load as a multiple of the capacity',
    deadline: 'time after which a response is too late',
    pages: 'product reads for each order',
  },
  steps: en.steps,
  result: renderLoads,
  verdicts: { ...en.verdicts, invariants: describeInvariants },
});

/** A column for each load. */
function renderLoads(result: BaseResult): string {
  const { deadlineMs, capacity, observed } = result;
  const shareOfLimit = Math.round(
    (100 * result.with.order.goodputPerSecond) / Math.max(1, result.orderLimit),
  );
  const columns = [capacity, result.without, result.with];
  const rowsOf = (kind: 'order' | 'page', title: string): string[][] => {
    const row = (name: string, ending: Ending): string[] => [
      `  ${name}`,
      ...columns.map(({ [kind]: one }) => whole(one.perSecond[ending])),
    ];
    return [
      [title, ...columns.map(({ [kind]: one }) => whole(one.offeredPerSecond))],
      row('good', 'good'),
      kind === 'page' ? row('good, from the cache', 'degraded') : row('PENDING', 'pending'),
      row('rejected', 'refused'),
      row('failed', 'failed'),
      row('too late', 'timeout'),
      ['  p50, p99 of the good', ...columns.map(({ [kind]: one }) => latencies(one))],
      [
        '  p99 of a rejection',
        ...[capacity, result.without, observed].map(({ [kind]: one }) => ms(one.refusalP99Ms)),
      ],
    ];
  };
  // The load generator has a highest rate, and can fall behind. So the factor may be lower than the one asked for.
  const factorOf = (load: Summary): string => reachedFactor(load, capacity).toFixed(1);
  const rows = [
    [
      'per second',
      'at capacity',
      `${factorOf(result.without)} × without`,
      `${factorOf(result.with)} × with shedding`,
    ],
    ...rowsOf('order', 'orders'),
    ...rowsOf('page', 'product reads'),
  ];
  return [
    ...alignColumns(rows, 'right'),
    '',
    `Good is a response within ${deadlineMs} ms.`,
    `The order throughput is ${whole(result.orderThroughput)} good orders per second, measured without any reads.`,
    `Sending and rejecting the excess leaves ${whole(result.orderLimit)} of them on this machine. Shedding kept ${shareOfLimit} % of that.`,
  ].join('\n');
}

function latencies({ p50Ms, p99Ms, goodputPerSecond }: KindSummary): string {
  return goodputPerSecond === 0 ? '-' : `${ms(p50Ms)}, ${ms(p99Ms)}`;
}

function ms(value: number | undefined): string {
  return value === undefined ? '-' : `${Math.round(value)} ms`;
}
