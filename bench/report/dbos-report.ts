import type { DbosBenchResult, Rate } from '../dbos/dbos-bench.js';
import { median } from '#load/median.js';
import { describeRounds, gridOf, spread, type Table } from './section.js';

type Case = DbosBenchResult['cases'][number];

const ofDbos = ({ rounds }: Case, figure: keyof Rate): number =>
  median(rounds.map(({ dbos }) => dbos[figure]));
const ratios = ({ rounds }: Case, figure: keyof Rate): number[] =>
  rounds.map(({ saga, dbos }) => saga[figure] / dbos[figure]);

export function dbosTable(result: DbosBenchResult): Table {
  const { cases, unbatchedCases = [], processes, poolSize } = result;
  return {
    method:
      'The same order as a durable workflow of DBOS, with the same SQL on the same PostgreSQL server, over HTTP. ' +
      `DBOS runs in ${processes} processes with two pools of ${poolSize} connections each, and does not batch. ` +
      `Each ratio is taken within a round. ${describeRounds(cases[0]?.rounds.length ?? 0, result)} ` +
      '[The method](../../bench/README.md#saga-beside-dbos) says where the comparison favours either side.',
    ...gridOf([...cases, ...unbatchedCases], {
      clients: (one) => `${one.clients}${unbatchedCases.includes(one) ? ', no batching' : ''}`,
      'DBOS orders/s': (one) => ofDbos(one, 'ordersPerSecond').toFixed(0),
      'DBOS p50 ms': (one) => ofDbos(one, 'p50Ms').toFixed(1),
      'DBOS p99 ms': (one) => ofDbos(one, 'p99Ms').toFixed(1),
      'rate, saga ÷ DBOS': (one) => spread(ratios(one, 'ordersPerSecond'), { digits: 2 }),
      'p50, saga ÷ DBOS': (one) => median(ratios(one, 'p50Ms')).toFixed(2),
      'p99, saga ÷ DBOS': (one) => median(ratios(one, 'p99Ms')).toFixed(2),
    }),
  };
}
