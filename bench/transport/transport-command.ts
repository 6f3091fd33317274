import { relative } from 'node:path';
import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, printJson } from '#cli/options.js';
import { requirePgbench } from '../find-tools.js';
import { addTimeOptions, type TimeOptions } from '../order/order-options.js';
import { renderTransportReport } from '../report/transport-report.js';
import { saveResult } from '../report/results-folder.js';
import { benchTransports } from './transport-bench.js';

export function addTransportBench(program: Command): void {
  const command = program
    .command('transport')
    .description('the same orders, and single calls, over REST, gRPC and the RPC');
  addTimeOptions(command).addOption(jsonOption()).action(run);
}

async function run(options: TimeOptions): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const result = await benchTransports(options, requirePgbench(), progress);
  const path = saveResult('transport', result);
  if (options.json) printJson(result);
  else
    process.stdout.write(`\n${renderTransportReport(result)}\nWritten to ${relative(process.cwd(), path)}\n`);
}
