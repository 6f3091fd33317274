import type { DbosBenchResult, Rate } from '../dbos/dbos-bench.js';
import { median } from '#load/median.js';
import { describeRounds, spread, type Table } from './section.js';

export function dbosTable(result: DbosBenchResult): Table {
  const { cases, processes, poolSize } = result;
  return {
    method:
      'The same order as a durable workflow of DBOS, with the same SQL on the same PostgreSQL server, over HTTP. ' +
      `DBOS runs in ${processes} processes with two pools of ${poolSize} connections each. ` +
      `Each ratio is taken within a round. ${describeRounds(cases[0]?.rounds.length ?? 0, result)} ` +
      '[The method](benchmarks.md#saga-beside-dbos) says where the comparison favours either side.',
    columns: [
      'clients',
      'DBOS orders/s',
      'DBOS p50 ms',
      'DBOS p99 ms',
      'rate, saga ÷ DBOS',
      'p50, saga ÷ DBOS',
      'p99, saga ÷ DBOS',
    ],
    rows: cases.map(({ clients, rounds }) => {
      const ofDbos = (figure: keyof Rate): number => median(rounds.map(({ dbos }) => dbos[figure]));
      const ratios = (figure: keyof Rate): number[] =>
        rounds.map(({ saga, dbos }) => saga[figure] / dbos[figure]);
      return [
        String(clients),
        ofDbos('ordersPerSecond').toFixed(0),
        ofDbos('p50Ms').toFixed(1),
        ofDbos('p99Ms').toFixed(1),
        spread(ratios('ordersPerSecond'), { digits: 2 }),
        median(ratios('p50Ms')).toFixed(2),
        median(ratios('p99Ms')).toFixed(2),
      ];
    }),
  };
}
