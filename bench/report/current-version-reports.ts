// These benchmarks measure the last release too, and print both versions. The published page shows only the current version.
import type { ReloadResult } from '../release/reload-bench.js';
import type { Comparison } from '../release/versions.js';
import { describeReload, firstStartMethod } from './operation-reports.js';
import { spread, tableOf, valuesOf, type Table } from './section.js';

function currentSecondsTable(method: string, { rounds }: Comparison<number>): Table {
  return tableOf(`${method} Median and range of ${rounds.length} rounds.`, [rounds], {
    seconds: () => spread(valuesOf(rounds, 'current'), { digits: 1 }),
  });
}

export function currentFirstStartTable(result: Comparison<number>): Table {
  return currentSecondsTable(firstStartMethod, result);
}

export function currentReloadTable(result: ReloadResult): Table {
  return currentSecondsTable(`${describeReload(result.stage)} All saves happen in one shop.`, result);
}
