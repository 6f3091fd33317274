import type { DataBenchResult } from '../data/data-result.js';
import { describeRounds, gridOf, warnOfAnswers, type Report, type Table } from './section.js';

export function dataReport(result: DataBenchResult): Report {
  const { reads = [], synchronous } = result;
  return [
    replicaTable(result),
    ...reads.map(({ replicas, otherAnswers }) => warnOfAnswers(`${replicas} replicas`, 200, otherAnswers)),
    cacheTable(result),
    synchronous &&
      gridOf(['shop', 'pgbench'] as const, {
        'orders/s': (client) => client,
        asynchronous: (client) => synchronous[client].none.toFixed(0),
        remote_apply: (client) => synchronous[client].remoteApply.toFixed(0),
        'what is left': (client) => synchronous[`${client}Keeps`].toFixed(2),
      }),
    synchronous && warnOfAnswers('orders', 201, synchronous.otherAnswers),
  ];
}

export function replicaTable({ reads, ...times }: DataBenchResult): Table | undefined {
  if (reads === undefined) return undefined;
  const method =
    'Customers read their accounts under `eventual`, and pgbench runs the same statement. All servers share the cores, ' +
    `so replicas add no capacity here. ${describeRounds(reads[0]?.rounds.length ?? 0, times)}`;
  const grid = gridOf(reads, {
    'servers that are read': ({ replicas }) =>
      replicas === 0 ? 'the primary' : `${replicas} ${replicas === 1 ? 'replica' : 'replicas'}`,
    'reads/s': (one) => one.readsPerSecond.toFixed(0),
    'p50 ms': (one) => one.p50Ms.toFixed(1),
    'p99 ms': (one) => one.p99Ms.toFixed(1),
    'pgbench/s': (one) => one.selectsPerSecond.toFixed(0),
    'of pgbench': (one) => one.ratio.toFixed(2),
  });
  return { method, ...grid };
}

export function cacheTable({ cache }: DataBenchResult): Table | undefined {
  if (cache === undefined) return undefined;
  const method = `One product from the protected cache, beside a value of the same length from a bare Redis client. Medians of ${cache.rounds.length} rounds.`;
  const rows = [
    ['from the cache', cache.hitP50Us.toFixed(0)],
    ['bare ioredis GET', cache.getP50Us.toFixed(0)],
    ['ratio (aim: at most 1.5)', cache.ratio.toFixed(2)],
  ];
  return { method, columns: ['a read of one product', 'p50 µs'], rows };
}

export function synchronousTable({ synchronous, ...times }: DataBenchResult): Table | undefined {
  if (synchronous === undefined) return undefined;
  const { shopKeeps, pgbenchKeeps, rounds } = synchronous;
  return {
    method: `The rate of orders when each commit waits until a replica has applied it. ${describeRounds(rounds.length, times)}`,
    columns: ['orders of', 'rate, `remote_apply` ÷ asynchronous'],
    rows: [
      ['the shop', shopKeeps.toFixed(2)],
      ['pgbench', pgbenchKeeps.toFixed(2)],
    ],
  };
}
