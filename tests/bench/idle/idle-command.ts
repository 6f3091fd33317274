import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { newProgress } from '#bootstrap/progress.mjs';
import { jsonOption } from '#cli/options.js';
import { Failure } from '#client/failure.js';
import { coordinatedStage } from '../order/order-bench.js';
import { describeMachine } from '../report/machine.js';
import { saveAndPrint } from '../report/print-table.js';
import { originOf, type Section, type Table } from '../report/section.js';
import { cpuSecondsBetween, readCpuSeconds } from '../shop/cpu-time.js';
import { withShop } from '../shop/with-shop.js';
import { wholeDuration } from '../whole-duration.js';

interface IdleOptions {
  readonly seconds: number;
  readonly warmUp: number;
  readonly json?: true;
}

export function addIdleBench(program: Command): void {
  program
    .command('idle')
    .description('CPU time of a shop without requests, by process')
    .option('--seconds <number>', 'length of the measurement in seconds', wholeDuration(1, 600), 30)
    .option('--warm-up <seconds>', 'time between the start and the measurement', wholeDuration(1, 600), 30)
    .addOption(jsonOption())
    .action(run);
}

async function run({ seconds, warmUp, json }: IdleOptions): Promise<void> {
  if (process.platform !== 'linux') throw new Failure('This benchmark reads /proc, and so needs Linux.');
  const progress = newProgress({ stream: process.stderr });
  const origin = originOf(describeMachine({}));
  const used = await withShop({ stage: coordinatedStage, progress }, async ({ processes }) => {
    await progress.step('warm-up', () => delay(warmUp * 1000));
    const before = readCpuSeconds(processes);
    await progress.step('measure', () => delay(seconds * 1000));
    return cpuSecondsBetween(before, readCpuSeconds(processes));
  });
  const total = Object.values(used).reduce((sum, part) => sum + part, 0);
  const table: Table = {
    method: `CPU time of stage 10 without requests, as the kernel counts it during ${seconds} s, ${warmUp} s after the start. The launcher is not included. 1,000 ms a second are one core.`,
    columns: ['processes', 'ms of CPU time a second'],
    rows: Object.entries({ ...used, all: total }).map(([part, time]) => [
      part,
      ((time * 1000) / seconds).toFixed(0),
    ]),
  };
  const section: Section = {
    title: 'Idle shop',
    command: 'npm run bench -- idle',
    measured: { ...table, ...origin },
  };
  saveAndPrint('measured/idle', section, table, json);
}
