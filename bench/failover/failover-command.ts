import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { failoverTable } from '../report/failover-report.js';
import { saveAndPrint } from '../report/print-table.js';
import { benchFailover } from './failover-bench.js';

export function addFailoverBench(program: Command): void {
  program
    .command('failover')
    .description("the write gap after a killed primary: the shop's own failover beside Patroni")
    .option('--rounds <number>', 'kills in each case', wholeNumber(1, 20), 3)
    .addOption(jsonOption())
    .action(async ({ rounds, json }: { readonly rounds: number; readonly json?: true }) => {
      const result = await benchFailover(rounds, newProgress({ stream: process.stderr }));
      saveAndPrint('failover', result, failoverTable(result), json);
    });
}
