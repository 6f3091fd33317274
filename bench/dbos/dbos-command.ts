import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { addRoundOptions } from '../order/order-options.js';
import { dbosTable } from '../report/dbos-report.js';
import { saveAndPrint } from '../report/print-table.js';
import { benchDbos, type DbosBenchOptions } from './dbos-bench.js';

export function addDbosBench(program: Command): void {
  const command = program
    .command('dbos')
    .description('the saga beside the same order as a workflow of DBOS, which this command installs');
  addRoundOptions(command)
    .option('--processes <number>', 'processes of DBOS', wholeNumber(1, 4), 2)
    .option(
      '--pool-size <number>',
      'connections in each of the two pools of a DBOS process',
      wholeNumber(2, 32),
      10,
    )
    .addOption(jsonOption())
    .action(async (options: DbosBenchOptions) => {
      const result = await benchDbos(options, newProgress({ stream: process.stderr }));
      saveAndPrint('dbos', result, dbosTable(result), options.json);
    });
}
