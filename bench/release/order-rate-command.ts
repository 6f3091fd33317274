import type { Command } from 'commander';
import { z } from 'zod';
import { newProgress, type Progress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';
import { buildFormerRelease } from '../../tests/cluster/former-release.js';
import { withStartedShop } from '../idle/started-shop.js';
import { describeMachine } from '../report/machine.js';
import { saveAndPrint } from '../report/print-table.js';
import { orderRateTable, type OrderRateResult } from '../report/order-rate-report.js';

/** The last release that knows one PostgreSQL cluster only. */
const release = '7acfcf37';
const plan = { customers: 32, warmUpSeconds: 12, seconds: 15 } as const;

const loadSchema = z.object({ rates: z.object({ answered: z.number().positive() }) });

export function addOrderRateBench(program: Command): void {
  program
    .command('order-rate')
    .description('orders a second in the default shop, beside the last release without layouts')
    .option('--rounds <number>', 'measurements of each version', wholeNumber(1, 20), 3)
    .addOption(jsonOption())
    .action(async ({ rounds, json }: { readonly rounds: number; readonly json?: true }) => {
      const progress = newProgress({ stream: process.stderr });
      const former = await progress.step(`build ${release}`, () =>
        Promise.resolve(buildFormerRelease(release)),
      );
      const machine = describeMachine({});
      const measured: OrderRateResult['rounds'][number][] = [];
      const measure = (shop: string): Promise<number> => measureRate({ shop, commands: former }, progress);
      for (let round = 0; round < rounds; round++)
        measured.push(
          round % 2 === 0
            ? { former: await measure(former), current: await measure(repositoryRoot) }
            : { current: await measure(repositoryRoot), former: await measure(former) },
        );
      const result = { machine, release, ...plan, rounds: measured };
      saveAndPrint('order-rate', result, orderRateTable(result), json);
    });
}

function measureRate(builds: { shop: string; commands: string }, progress: Progress): Promise<number> {
  const args = `load --closed --scenario order --connections ${plan.customers} --clients ${plan.customers} --warm-up ${plan.warmUpSeconds} --duration ${plan.seconds} --json`;
  return withStartedShop(
    progress,
    async (shop) => {
      const output = await progress.step('orders', () => shop.command(...args.split(' ')));
      const load = loadSchema.safeParse(output.startsWith('{') ? JSON.parse(output) : undefined).data;
      if (load === undefined) throw new Failure(`The load got no responses:\n${output}`);
      return load.rates.answered;
    },
    builds,
  );
}
