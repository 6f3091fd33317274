import type { OrderBenchResult, OrderFigures } from '../order/order-result.js';
import {
  describeMachineOf,
  describeRounds,
  spread,
  warnOfAnswers,
  type Grid,
  type Report,
  type Table,
} from './section.js';

const orderHeader = [
  'case',
  'clients',
  'orders/s',
  'p50 ms',
  'p99 ms',
  'limit/s',
  'of the limit',
  'of the best limit',
] as const;

function orderRows({ orders, reads }: OrderBenchResult): string[][] {
  const rows = orders.map((figures) => [
    `${figures.case} (stage ${figures.stage})`,
    String(figures.clients),
    figures.ordersPerSecond.toFixed(0),
    figures.p50Ms.toFixed(1),
    figures.p99Ms.toFixed(1),
    figures.limitPerSecond.toFixed(0),
    spread(
      figures.rounds.map((round) => round.ordersPerSecond / round.limitPerSecond),
      { digits: 2 },
    ),
    (figures.ordersPerSecond / bestLimit(orders, figures.case)).toFixed(2),
  ]);
  if (reads === undefined) return rows;
  const { connections, readsPerSecond, p50Ms, p99Ms, limitPerSecond, ratio } = reads;
  const read = [readsPerSecond.toFixed(0), p50Ms.toFixed(1), p99Ms.toFixed(1), limitPerSecond.toFixed(0)];
  return [...rows, ['product reads (stage 10)', String(connections), ...read, ratio.toFixed(2), '']];
}

/** With many connections PostgreSQL does less than with some: a ratio to that alone would flatter the shop. */
function bestLimit(orders: readonly OrderFigures[], name: OrderFigures['case']): number {
  return Math.max(...orders.filter((one) => one.case === name).map(({ limitPerSecond }) => limitPerSecond));
}

/** Readable summary; the JSON file beside it contains every round. */
export function orderReport(result: OrderBenchResult): Report {
  const { orders } = result;
  return [
    describeMachineOf(result),
    orderTable(result),
    orders.length > 0 ? cpuGrid(orders) : undefined,
    ...orders.map((one) => warnOfAnswers(`${one.case}, ${one.clients} clients`, 201, one.otherAnswers)),
  ];
}

function cpuGrid(orders: readonly OrderFigures[]): Grid {
  const parts = [...new Set(orders.flatMap(({ cpuMsPerOrder }) => Object.keys(cpuMsPerOrder)))];
  const rows = orders.map(({ case: name, clients, cpuMsPerOrder }) => [
    name,
    String(clients),
    ...parts.map((part) => cpuMsPerOrder[part]?.toFixed(2) ?? ''),
  ]);
  return { columns: ['CPU ms for an order', 'clients', ...parts], rows };
}

export function orderTable(result: OrderBenchResult): Table {
  const { orders, reads } = result;
  const share = Math.max(
    0,
    ...orders.flatMap(({ rounds }) => rounds.map(({ loadCpuShare }) => loadCpuShare)),
  );
  return {
    method:
      'Each client sends its next request after the response. The *limit* is pgbench with the SQL of the same order, or ' +
      'for reads a bare HTTP server. The *best limit* is its highest rate with any number of clients. ' +
      `${describeRounds((orders[0] ?? reads)?.rounds.length ?? 0, result)} ` +
      `The load generator used at most ${(share * 100).toFixed(0)} % of a core.`,
    columns: orderHeader,
    rows: orderRows(result),
  };
}
