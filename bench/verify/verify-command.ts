import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { saveAndPrint } from '../report/print-table.js';
import { verifyTable } from '../report/verify-report.js';
import { benchVerify, type VerifyPlan } from './verify-bench.js';

export function addVerifyBench(program: Command): void {
  program
    .command('verify')
    .description('the check of the invariants on a month of orders, of which none, some and all are damaged')
    .option('--orders <number>', 'past orders', wholeNumber(1, 10_000_000), 1_000_000)
    .option('--days <number>', 'days over which they are spread', wholeNumber(1, 3_650), 30)
    .option('--stage <number>', 'stage of the shop', wholeNumber(1, 10), 10)
    .addOption(jsonOption())
    .action(run);
}

async function run(options: VerifyPlan & { readonly json?: boolean }): Promise<void> {
  const result = await benchVerify(options, newProgress({ stream: process.stderr }));
  saveAndPrint('verify', result, verifyTable(result), options.json);
}
