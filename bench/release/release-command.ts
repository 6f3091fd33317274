import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { buildFormerRelease } from '../../tests/cluster/former-release.js';
import { saveAndPrint } from '../report/print-table.js';
import { releaseTable } from '../report/release-report.js';
import { benchRelease } from './release-bench.js';

/** Version 0.2.0. */
const formerRelease = '350614b3';

export function addReleaseBench(program: Command): void {
  program
    .command('release')
    .description('start time, duration of an experiment, and orders in an overload, beside version 0.2.0')
    .option('--rounds <number>', 'measurements of each version', wholeNumber(1, 20), 3)
    .addOption(jsonOption())
    .action(async ({ rounds, json }: { readonly rounds: number; readonly json?: true }) => {
      const progress = newProgress({ stream: process.stderr });
      const folder = await progress.step(`build ${formerRelease}`, () =>
        Promise.resolve(buildFormerRelease(formerRelease)),
      );
      const result = await benchRelease({ release: formerRelease, folder, rounds }, progress);
      saveAndPrint('release', result, releaseTable(result), json);
    });
}
