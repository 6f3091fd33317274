import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { saveAndPrint } from '../report/print-table.js';
import { storeTable } from '../report/store-report.js';
import { wholeDuration } from '../whole-duration.js';
import { benchStore, type StoreBenchOptions } from './store-bench.js';

export function addStoreBench(program: Command): void {
  program
    .command('store')
    .description("the replicated store beside Debian's etcd (packages etcd-server and etcd-client)")
    .option('--rounds <number>', 'rounds of each measurement; the two alternate', wholeNumber(1, 50), 5)
    .option('--seconds <number>', 'length of a round', wholeDuration(1, 60), 2)
    .addOption(jsonOption())
    .action(async (options: StoreBenchOptions & { readonly json?: true }) => {
      const result = await benchStore(options, newProgress({ stream: process.stderr }));
      saveAndPrint('store', result, storeTable(result), options.json);
    });
}
