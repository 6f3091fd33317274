import { whole } from '#cli/reports/figures.js';
import type { StoreBenchResult } from '../store/store-bench.js';
import type { Table } from './section.js';

export function storeTable({ rows, writeGapMs }: StoreBenchResult): Table {
  return {
    method:
      "Three members of the replicated store and three of Debian's etcd get the same load in turn. Figures are medians. " +
      `From the kill of the leader to the next write, the store takes ${whole(writeGapMs.store)} ms and etcd ${whole(writeGapMs.etcd)} ms.`,
    columns: ['load', 'store, per s', 'etcd, per s', 'ratio', 'store, p99 ms', 'etcd, p99 ms'],
    rows: rows.map(({ name, store, etcd }) => [
      name,
      whole(store.perSecond),
      whole(etcd.perSecond),
      (store.perSecond / etcd.perSecond).toFixed(2),
      store.p99Ms.toFixed(1),
      etcd.p99Ms.toFixed(1),
    ]),
  };
}
