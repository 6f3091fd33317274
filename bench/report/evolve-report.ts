import { median } from '#load/median.js';
import type { EvolveBenchResult, EvolveCase } from '../evolve/evolve-result.js';
import type { Table } from './section.js';

const columns = [
  'stages',
  'past orders',
  'rows moved',
  'seconds',
  'longest pause, ms',
  'slowest request, ms',
  'failed requests',
];

const whole = (value: number): string => Math.round(value).toLocaleString('en-US');

function rowOf(runs: readonly EvolveCase[], { from, to, pastOrders }: EvolveCase): string[] {
  const spread = (read: (run: EvolveCase) => number): string => {
    const values = runs.map(read);
    const range = ` (${whole(Math.min(...values))} to ${whole(Math.max(...values))})`;
    return whole(median(values)) + (values.length > 1 ? range : '');
  };
  const sum = (read: (run: EvolveCase) => number): string =>
    whole(runs.reduce((total, run) => total + read(run), 0));
  return [
    `${from} → ${to}`,
    whole(pastOrders),
    whole(median(runs.map(({ rowsMoved }) => rowsMoved))),
    spread(({ seconds }) => seconds),
    spread(({ maxPauseMs }) => maxPauseMs),
    spread(({ maxLatencyMs }) => maxLatencyMs),
    `${sum(({ failedRequests }) => failedRequests)} of ${sum(({ requests }) => requests)}`,
  ];
}

export function evolveTable({ requestsPerSecond, cases }: EvolveBenchResult): Table {
  const wayOf = ({ from, to, pastOrders }: EvolveCase): string => [from, to, pastOrders].join();
  const ways = new Map(cases.map((one) => [wayOf(one), one]));
  const method =
    `\`tristate evolve\` at ${requestsPerSecond} requests a second, a fifth of them orders, from clients that never retry. ` +
    'The limit for a pause is 2,000 ms. Their own sums show no lost or doubled order. Repeated runs: median and range.';
  return {
    method,
    columns,
    rows: [...ways].map(([way, one]) =>
      rowOf(
        cases.filter((run) => wayOf(run) === way),
        one,
      ),
    ),
  };
}
