import { whole } from '#cli/reports/figures.js';
import { median } from '#load/median.js';
import type { EvolveBenchResult, EvolveCase } from '../evolve/evolve-result.js';
import { gridOf, spread, type Table } from './section.js';

export function evolveTable({ requestsPerSecond, cases }: EvolveBenchResult): Table {
  const wayOf = ({ from, to, pastOrders }: EvolveCase): string => [from, to, pastOrders].join();
  const ways = new Map(cases.map((one) => [wayOf(one), one]));
  const valuesOf = (way: EvolveCase, figure: keyof EvolveCase): number[] =>
    cases.filter((run) => wayOf(run) === wayOf(way)).map((run) => run[figure]);
  const totalOf = (way: EvolveCase, figure: keyof EvolveCase): string =>
    whole(valuesOf(way, figure).reduce((total, value) => total + value, 0));
  const method =
    `\`tristate evolve\` at ${requestsPerSecond} requests a second, a fifth of them orders, from clients that never retry. ` +
    'The limit for a pause is 2,000 ms. Their own sums show no lost or doubled order. Repeated runs: median and range.';
  const grid = gridOf([...ways.values()], {
    stages: ({ from, to }) => `${from} → ${to}`,
    'past orders': ({ pastOrders }) => whole(pastOrders),
    'rows moved': (way) => whole(median(valuesOf(way, 'rowsMoved'))),
    seconds: (way) => spread(valuesOf(way, 'seconds')),
    'longest pause, ms': (way) => spread(valuesOf(way, 'maxPauseMs')),
    'slowest request, ms': (way) => spread(valuesOf(way, 'maxLatencyMs')),
    'failed requests': (way) => `${totalOf(way, 'failedRequests')} of ${totalOf(way, 'requests')}`,
  });
  return { method, ...grid };
}
