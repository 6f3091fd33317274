import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { whole } from '#cli/reports/figures.js';
import { jsonOption, printJson, wholeNumber } from '#cli/options.js';
import { renderTable } from '#cli/text-table.js';
import { wholeDuration } from '../whole-duration.js';
import { benchStore, type StoreBenchOptions, type StoreBenchResult } from './store-bench.js';

export function addStoreBench(program: Command): void {
  program
    .command('store')
    .description("the replicated store beside Debian's etcd (packages etcd-server and etcd-client)")
    .option('--rounds <number>', 'rounds of each measurement; the two alternate', wholeNumber(1, 50), 5)
    .option('--seconds <number>', 'length of a round', wholeDuration(1, 60), 2)
    .addOption(jsonOption())
    .action(async (options: StoreBenchOptions & { readonly json?: true }) => {
      const result = await benchStore(options, newProgress({ stream: process.stderr }));
      if (options.json) printJson(result);
      else process.stdout.write(`\n${render(result)}\n`);
    });
}

const header = ['', 'store, per s', 'etcd, per s', 'ratio', 'store, p99 ms', 'etcd, p99 ms'];

function render({ rows, writeGapMs }: StoreBenchResult): string {
  const table = rows.map(({ name, store, etcd }) => [
    name,
    whole(store.perSecond),
    whole(etcd.perSecond),
    (store.perSecond / etcd.perSecond).toFixed(2),
    store.p99Ms.toFixed(1),
    etcd.p99Ms.toFixed(1),
  ]);
  return (
    `${renderTable(header, table)}\n\n` +
    `From the kill of the leader to the next write: store ${whole(writeGapMs.store)} ms, etcd ${whole(writeGapMs.etcd)} ms.`
  );
}
