import { whole } from '#rendering/figures.js';
import { median } from '#load/median.js';
import type { FailoverResult } from '../failover/failover-bench.js';
import type { LoadTesterResult } from '../load-tester/load-tester-result.js';
import type { StoreBenchResult } from '../store/store-bench.js';
import { spread, spreadOfRatios, sumOf, tableOf, valuesOf, type Table } from './section.js';

export function storeTable({ rows, writeGapMs }: StoreBenchResult): Table {
  const method =
    'Three members of the replicated store and three of etcd get the same load in turn. ' +
    `Medians of ${writeGapMs.store.length} rounds; each ratio is taken within a round. ` +
    `From the kill of the leader to the next write, the store takes ${spread(writeGapMs.store, { unit: ' ms' })} and etcd ${spread(writeGapMs.etcd, { unit: ' ms' })}.`;
  return tableOf(method, rows, {
    load: ({ name }) => name,
    'etcd/s': ({ etcd }) => whole(median(valuesOf(etcd, 'perSecond'))),
    'rate, store ÷ etcd': ({ store, etcd }) =>
      spreadOfRatios(valuesOf(store, 'perSecond'), valuesOf(etcd, 'perSecond')),
    'p99, store ÷ etcd': ({ store, etcd }) =>
      spreadOfRatios(valuesOf(store, 'p99Ms'), valuesOf(etcd, 'p99Ms')),
  });
}

export function failoverTable({ cases }: FailoverResult): Table {
  const method =
    'The primary is killed while eight customers order and transfer under saga, TCC, 2PC and 3PC. Each commit waits for one of ' +
    'two replicas. The *write gap* is the longest time without a confirmation, including the pause of up to 1 s before a retry. ' +
    `A lost order would fail the run. Median and range of ${cases[0]?.rounds.length ?? 0} kills.`;
  return tableOf(method, cases, {
    failover: ({ name }) => name,
    confirmed: ({ rounds }) => whole(sumOf(valuesOf(rounds, 'confirmed'))),
    'write gap, s': ({ rounds }) =>
      spread(
        rounds.map(({ writeGapMs }) => writeGapMs / 1_000),
        { digits: 1 },
      ),
  });
}

export function loadTesterTable({ connections, highest: { rounds }, seconds }: LoadTesterResult): Table {
  const method =
    `The highest rate of \`tristate load\` and of wrk against the same bare HTTP server, in turn, with ${connections} ` +
    `connections. Median and range of ${rounds.length} rounds of ${seconds} s.`;
  const ratios = rounds.map(({ wrkPerSecond, loadPerSecond }) => loadPerSecond / wrkPerSecond);
  return tableOf(method, [rounds], {
    'wrk/s': () => spread(valuesOf(rounds, 'wrkPerSecond')),
    'tristate load/s': () => spread(valuesOf(rounds, 'loadPerSecond')),
    ratio: () => spread(ratios, { digits: 2 }),
  });
}

export function scheduleTable({ rates, seconds }: LoadTesterResult): Table {
  const method =
    'Requests at a fixed rate against a bare HTTP server. *Sent* is the share that left within the run, and *delay* how ' +
    `late they left. The p99 is computed a second time from the log of all requests. Medians of rounds of ${seconds} s.`;
  return tableOf(method, rates, {
    'open loop': ({ rate }) => `${rate}/s`,
    sent: ({ rounds }) => `${(median(valuesOf(rounds, 'sentShare')) * 100).toFixed(2)} %`,
    'delay p99 ms': ({ rounds }) => spread(valuesOf(rounds, 'sendDelayP99Ms'), { digits: 2 }),
    'p99 ms': ({ rounds }) => median(valuesOf(rounds, 'p99Ms')).toFixed(2),
    'p99 ms from the log': ({ rounds }) => median(valuesOf(rounds, 'reckonedP99Ms')).toFixed(2),
    errors: ({ rounds }) => sumOf(valuesOf(rounds, 'errors')),
  });
}
