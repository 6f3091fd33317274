import type { ReadRound, ServedReads } from '../reads/read-measure.js';
import type { ReadsResult } from '../reads/reads-bench.js';
import { describeRounds, spread, tableOf, type Table } from './section.js';

type ReadCase = ReadsResult['cases'][number];

export function readTable(result: ReadsResult): Table {
  const { connections, cases } = result;
  const method =
    `wrk reads products over ${connections} connections, in turn or by Zipf's law (*skewed*). *Plain Nest* is a controller on ` +
    'Fastify that gets the product from Redis with ioredis, in two instances behind an nginx with only keep-alive. It has ' +
    'no metrics, validation, sessions or load shedding. Its entries expire after 10 s, and a miss reads PostgreSQL. The shop idles during its rounds. ' +
    `${describeRounds(cases[0]?.rounds.length ?? 0, result)} Each ratio is taken within a round.`;
  const over =
    (read: (round: ReadRound) => number, digits: number) =>
    ({ rounds }: ReadCase): string =>
      spread(rounds.map(read), { digits });
  const ratioOf = (field: keyof ServedReads): ((one: ReadCase) => string) =>
    over((round) => round[field] / round.peer[field], 2);
  return tableOf(method, cases, {
    products: ({ products, pathOrder }) => `${products}${pathOrder === 'zipf' ? ', skewed' : ''}`,
    'reads/s': over((round) => round.readsPerSecond, 0),
    'rate ÷ plain Nest': ratioOf('readsPerSecond'),
    'p50 ÷ plain Nest': ratioOf('p50Ms'),
    'p99 ÷ plain Nest': ratioOf('p99Ms'),
    'CPU µs of the instances for a read': over((round) => round.cpuMicros, 0),
    'the same in plain Nest': over(({ peer }) => peer.cpuMicros, 0),
  });
}
