import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { evolveTable } from '../report/evolve-report.js';
import { saveAndPrint } from '../report/print-table.js';
import { benchEvolve, type EvolvePlan } from './evolve-bench.js';

export function addEvolveBench(program: Command): void {
  program
    .command('evolve')
    .description(
      'the way from stage 4 to stage 10 under load, and the pause of a split with many past orders',
    )
    .option('--runs <number>', 'runs from stage 4 to stage 10', wholeNumber(0, 10), 3)
    .option(
      '--orders <numbers>',
      'past orders of each run from stage 7 to stage 8',
      (text) => text.split(',').map(wholeNumber(0, 10_000_000)),
      [100_000, 1_000_000],
    )
    .addOption(jsonOption())
    .action(run);
}

async function run(options: EvolvePlan & { readonly json?: boolean }): Promise<void> {
  const result = await benchEvolve(options, newProgress({ stream: process.stderr }));
  saveAndPrint('evolve', result, evolveTable(result), options.json);
}
