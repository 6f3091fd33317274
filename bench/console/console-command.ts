import { relative } from 'node:path';
import { Option, type Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, printJson, wholeNumber } from '#cli/options.js';
import { renderConsoleReport } from '../report/console-report.js';
import { saveResult } from '../report/results-folder.js';
import { wholeDuration } from '../whole-duration.js';
import { benchConsole } from './console-bench.js';

export interface ConsoleBenchOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly heapMinutes: number;
  readonly rate: number;
  readonly quick?: true;
  readonly json?: true;
}

export function addConsoleBench(program: Command): void {
  program
    .command('console')
    .description('the web console in Chromium: times, frames, CPU and memory, beside their bounds')
    .option('--rounds <number>', 'how often each time is measured', wholeNumber(1, 100), 10)
    .option('--seconds <number>', 'how long CPU time and frames are counted', wholeDuration(2, 120), 10)
    .option(
      '--heap-minutes <number>',
      'how long a page stays open for its memory',
      wholeDuration(1, 60, 'm'),
      30,
    )
    .option('--rate <number>', 'requests per second that the topology shows', wholeNumber(1, 2_000), 120)
    .addOption(
      new Option(
        '--quick',
        'about a minute: 3 rounds of 2 s, without latency and memory; saves nothing',
      ).implies({ rounds: 3, seconds: 2 }),
    )
    .addOption(jsonOption())
    .action(run);
}

async function run(options: ConsoleBenchOptions): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const result = await benchConsole(options, progress);
  if (options.json) printJson(result);
  else process.stdout.write(`\n${renderConsoleReport(result)}\n`);
  if (!options.quick)
    process.stderr.write(`Written to ${relative(process.cwd(), saveResult('console', result))}\n`);
}
