import { relative } from 'node:path';
import { Option, type Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { duration, jsonOption, printJson, wholeNumber } from '#cli/options.js';
import { renderTable } from '#cli/text-table.js';
import { saveResult } from '../report/results-folder.js';
import { describeSoak, soakHeader, soakRows } from '../report/soak-report.js';
import { benchSoak } from './soak-bench.js';

interface SoakOptions {
  readonly stage: number;
  /** Seconds. */
  readonly duration: number;
  /** Seconds. */
  readonly retention: number;
  readonly rate: number;
  readonly json?: boolean;
}

export function addSoakBench(program: Command): void {
  const time = duration(10, 86_400, 's');
  program
    .command('soak')
    .description('memory and working tables under steady orders of all protocols')
    .addOption(new Option('--duration <time>', 'length of the run').argParser(time).default(1_200, '20m'))
    .addOption(
      new Option('--retention <time>', 'orders.retention of the shop').argParser(time).default(30, '30s'),
    )
    .option('--rate <number>', 'orders per second, at most', wholeNumber(1, 10_000), 50)
    .option('--stage <number>', 'stage of the shop', wholeNumber(1, 10), 10)
    .addOption(jsonOption())
    .action(run);
}

async function run(options: SoakOptions): Promise<void> {
  const plan = {
    stage: options.stage,
    durationMs: options.duration * 1_000,
    retentionMs: options.retention * 1_000,
    ordersPerSecond: options.rate,
  };
  const result = await benchSoak(plan, newProgress({ stream: process.stderr }));
  const path = relative(process.cwd(), saveResult('soak', result));
  if (options.json) printJson(result);
  else
    process.stdout.write(
      `\n${describeSoak(result)}\n\n${renderTable(soakHeader, soakRows(result))}\n\nWritten to ${path}\n`,
    );
  if (result.violated.length > 0 || result.restarted.length > 0) process.exitCode = 1;
}
