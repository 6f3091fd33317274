import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { saveAndPrint } from '../report/print-table.js';
import { layoutTable, scalingTable, splitTable } from '../report/scaling-report.js';
import { benchLayout } from './layout-bench.js';
import { benchScaling } from './scaling-bench.js';
import type { ScalingPlan } from './scaling-result.js';
import { benchSplit } from './split-bench.js';

interface ScalingOptions extends Omit<ScalingPlan, 'cores'> {
  readonly millicores: number;
  readonly json?: boolean;
}

export function addScalingBenches(program: Command): void {
  const progress = () => newProgress({ stream: process.stderr });
  withOptions(program.command('scaling'), 150, 10)
    .description('reads and orders with 1 to 4 instances, on machines with a CPU quota')
    .action(async (options: ScalingOptions) => {
      const result = await benchScaling(planOf(options), progress());
      saveAndPrint('scaling', result, scalingTable(result), options.json);
    });
  withOptions(program.command('split'), 200)
    .description('stage 5 beside stage 4, on machines with a CPU quota: the cost and the gain of replicas')
    .action(async (options: ScalingOptions) => {
      const result = await benchSplit(planOf(options), progress());
      saveAndPrint('split', result, splitTable(result), options.json);
    });
  withOptions(program.command('layout'), 200, 10)
    .description(
      'orders with one PostgreSQL cluster and with one for each database, on small database machines',
    )
    .option('--replicas <number>', 'replicas of each cluster', wholeNumber(0, 2), 1)
    .action(async (options: ScalingOptions & { readonly replicas: number }) => {
      const result = await benchLayout({ ...planOf(options), replicas: options.replicas }, progress());
      saveAndPrint('layout', result, layoutTable(result), options.json);
    });
}

function withOptions(command: Command, millicores: number, seconds = 3): Command {
  return command
    .option('--runs <number>', 'repetitions of each measurement', wholeNumber(1, 10), 3)
    .option('--seconds <number>', 'duration of a measurement', wholeNumber(1, 60), seconds)
    .option('--warm-up-seconds <number>', 'warm-up of a service, without the quotas', wholeNumber(1, 40), 10)
    .option('--millicores <number>', 'CPU of each machine', wholeNumber(50, 8_000), millicores)
    .addOption(jsonOption());
}

function planOf({ runs, seconds, warmUpSeconds, millicores }: ScalingOptions): ScalingPlan {
  return { runs, seconds, warmUpSeconds, cores: millicores / 1_000 };
}
