import { Failure } from '#client/failure.js';
import type { CapacityReport, Doubt } from '#contract/console/experiment.js';
import { findCapacity } from '#shop-access/load/find-capacity.js';
import { defaultMaxP99Ms } from '#load/capacity-search.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { Variant } from '../file/experiment.js';
import { limits } from '../file/schema.js';
import type { ExperimentShop, ShopProvider } from '../shop/experiment-shop.js';
import { doubtsOfMachine } from './doubts.js';
import { setUp, withShop, type SetUpOptions } from './set-up.js';
import { say } from '../result-phrases.js';

export interface CapacitySearch {
  readonly capacity: CapacityReport;
  readonly doubts: readonly Doubt[];
}

/** The plan has as many connections as its own rate needs. */
const minConnections = 1_024;

/** Finds the capacity of a shop for the requests of a variant, without its timeline. */
export async function searchCapacity(
  { host, state, loadInCluster }: ExperimentShop,
  { load: { pods } }: Variant,
  plan: LoadPlan,
  { report }: Pick<SetUpOptions, 'report'>,
): Promise<CapacitySearch> {
  const loop = { ...plan.loop, connections: Math.max(minConnections, plan.loop.connections) };
  const { rate, range, bottleneck, probes } = await findCapacity(
    host,
    { ...plan, loop },
    {
      maxP99Ms: defaultMaxP99Ms,
      maxRate: limits.maxRate,
      state,
      members: host.control.members,
      send: pods === undefined ? undefined : loadInCluster?.(pods),
      report: (text) => report('load', say.findingCapacity(text)),
    },
  );
  // Without the processes of the shop, its own work would count as that of other programs.
  const doubts = state === undefined ? [] : doubtsOfMachine(probes.map(({ cpu }) => cpu));
  if (bottleneck.kind === 'generator')
    doubts.push({ code: 'load-late', text: `The limit was ${bottleneck.text}.` });
  return {
    capacity: { rate, range, bottleneck: bottleneck.text },
    doubts: doubts.map(({ code, text }) => ({ code, text: `In the search for the capacity: ${text}` })),
  };
}

/** Finds the capacity to which the rates of a file refer, in a shop that no trial uses if that is possible. */
export async function measureCapacity(
  shops: ShopProvider,
  variant: Variant,
  report: SetUpOptions['report'],
): Promise<CapacitySearch> {
  const options = { figures: [], report };
  const search = await withShop(shops, variant, options, async (shop) => {
    const { plan, adjustments } = await setUp(shop, variant, options);
    const found = await searchCapacity(shop, variant, plan, options);
    await adjustments.restore();
    return found;
  });
  const { rate, bottleneck } = search.capacity;
  if (rate === 0)
    throw new Failure(
      `The shop served no rate with a p99 of at most ${defaultMaxP99Ms} ms. Bottleneck: ${bottleneck}. ` +
        'A rate in requests per second needs no search.',
    );
  report('stop', '');
  await shops.discard();
  return search;
}
