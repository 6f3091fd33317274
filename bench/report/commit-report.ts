import { minCosts, type CommitBenchResult } from '../commit/commit-result.js';
import { renderTable } from '#cli/text-table.js';
import { describeRounds, type Table } from './section.js';

const commitHeader = [
  'case',
  'clients',
  'orders/s',
  'p50 ms',
  'p99 ms',
  'limit/s',
  'of the limit',
  'of the best limit',
  'messages (min)',
  'log writes',
  'WAL flushes (min alone)',
] as const;

/** The last three columns are for each order. Concurrent orders share flushes. */
function commitRows({ cases }: CommitBenchResult): string[][] {
  return cases.map((figures) => {
    const alike = cases.filter(({ case: name, skew }) => name === figures.case && skew === figures.skew);
    const { messages, flushes } = minCosts[figures.case];
    const bestLimit = Math.max(...alike.map(({ limitPerSecond }) => limitPerSecond));
    return [
      `${figures.case}${figures.skew === 'hot' ? ', one product' : ''}`,
      String(figures.clients),
      figures.ordersPerSecond.toFixed(0),
      figures.p50Ms.toFixed(1),
      figures.p99Ms.toFixed(1),
      figures.limitPerSecond.toFixed(0),
      figures.ratio.toFixed(2),
      (figures.ordersPerSecond / bestLimit).toFixed(2),
      `${figures.perOrder.messages.toFixed(1)} (${messages})`,
      figures.perOrder.logWrites.toFixed(2),
      `${figures.perOrder.walFlushes.toFixed(2)} (${flushes})`,
    ];
  });
}

export function renderCommitReport(result: CommitBenchResult): string {
  const { cpu, cores, memoryGiB, kernel, versions, commit, date, loadAverage } = result.machine;
  const others = result.cases.flatMap(({ case: name, skew, clients, otherAnswers }) => {
    const counts = Object.entries(otherAnswers).map(([status, count]) => `${count} × ${status}`);
    return counts.length === 0
      ? []
      : [`! ${name}, ${skew}, ${clients} clients: not only 201, but also ${counts.join(', ')}`];
  });
  return [
    `${cpu}, ${cores} cores, ${memoryGiB} GiB, ${kernel}`,
    `${Object.entries(versions)
      .map(([name, version]) => `${name} ${version}`)
      .join(', ')}, commit ${commit}, ${date}, load average ${loadAverage}`,
    '',
    renderTable(commitHeader, commitRows(result)),
    '',
    ...others,
  ].join('\n');
}

export function commitTable(result: CommitBenchResult): Table {
  const { cases } = result;
  const rows = commitRows(result);
  return {
    method:
      'Orders for random products, and all for one product. Rate and latency are relative to the saga with random ' +
      'products and as many clients. The last three columns count for each order, with the minimum of the published ' +
      'protocol for a single order in brackets. Concurrent orders share writes and flushes. ' +
      describeRounds(cases[0]?.rounds.length ?? 0, result),
    columns: ['case', 'clients', 'rate ÷ saga', 'p50 ÷ saga', 'messages', 'log writes', 'WAL flushes'],
    rows: cases.map(({ clients, ordersPerSecond, p50Ms }, index) => {
      const saga = cases.find(
        (one) => one.case === 'saga' && one.skew === 'spread' && one.clients === clients,
      );
      const row = rows[index] ?? [];
      const ratios = saga
        ? [(ordersPerSecond / saga.ordersPerSecond).toFixed(2), (p50Ms / saga.p50Ms).toFixed(2)]
        : ['', ''];
      return [...row.slice(0, 2), ...ratios, ...row.slice(-3)];
    }),
  };
}
