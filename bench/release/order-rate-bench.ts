import type { Progress } from '#bootstrap/progress.mjs';
import { responsesPerSecondOf, withStartedShop, type StartedShop } from '../idle/started-shop.js';
import { describeMachine } from '../report/machine.js';
import { buildVersions, measureAlternately, type Comparison } from './versions.js';

const times = { warmUpSeconds: 12, seconds: 15 };

/** Each measurement in `rounds` is a rate in orders per second. */
export type OrderRateResult = Comparison<number> & typeof times & { readonly customers: number };

export async function benchOrderRate(
  { rounds, release, customers }: { rounds: number; release: string; customers: number },
  progress: Progress,
): Promise<OrderRateResult> {
  const plan = { ...times, customers };
  const roots = await buildVersions(release, progress);
  const machine = describeMachine({});
  const args = `load --closed --scenario order --connections ${plan.customers} --clients ${plan.customers} --warm-up ${plan.warmUpSeconds} --duration ${plan.seconds} --json`;
  const measure = async (shop: StartedShop): Promise<number> =>
    responsesPerSecondOf(await progress.step('orders', () => shop.command(...args.split(' '))));
  const measured = await measureAlternately(rounds, (version) =>
    withStartedShop(progress, measure, { shop: roots[version], commands: roots.former }),
  );
  return { machine, release, ...plan, rounds: measured };
}
