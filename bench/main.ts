import { Command } from 'commander';
import { jsonOption } from '#cli/options.js';
import { runProgram } from '../tests/support/run-program.js';
import { addBenches } from './commands.js';
import { addDocs } from './report/results-page.js';

/** The benchmarks' command line. The exit code is 1 for a failure, 2 for wrong usage. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run bench --')
    .description('Measures the shop on this machine, over the loopback interface only.')
    .showHelpAfterError('(add --help for what there is)')
    .exitOverride();
  addBenches(program);
  for (const bench of program.commands) bench.addOption(jsonOption());
  addDocs(program);
  await runProgram(program, args);
}
