import type { Progress } from '#bootstrap/shared/progress.mjs';
import { inspectShop } from '#launcher/shop/inspect-shop.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { sumOf } from '../report/section.js';
import type { BenchShop, BenchShopOptions } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import type { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan, Throughput } from './scaling-result.js';

export type Side = Omit<BenchShopOptions, 'progress'>;

export interface SideLoad extends Omit<ScalingPlan, 'cores'> {
  readonly title: string;
  readonly connections: number;
  /** The warm-up of each side as a multiple of `warmUpSeconds`; 1 by default. V8 must optimize each instance separately. */
  readonly warmUps?: readonly number[];
  readonly open: (shop: BenchShop) => Promise<ClosedLoop>;
}

export interface SideResult {
  /** One measurement for each alternation. */
  readonly runs: readonly Throughput[];
  readonly loneMs: number;
  readonly processes: number;
  readonly memoryBytes: number;
}

/** The warm-ups alternate too, and get shorter, because a shop that has been idle for long is slow again. */
const warmUpShares = [0.4, 0.4, 0.2];

/**
 * Starts a shop for each side, and measures the shops alternately under each load. A drift of the computer's speed then
 * affects all sides alike. Throws if a shop violates an invariant afterwards.
 * @returns for each load, the result of each side
 */
export function sideBySide(
  sides: readonly Side[],
  loads: readonly SideLoad[],
  progress: Progress,
): Promise<SideResult[][]> {
  const continueWith = async (shops: readonly BenchShop[]): Promise<SideResult[][]> => {
    const next = sides[shops.length];
    // No load logs in, and the usual hashes would only delay the opening of the accounts.
    const environment = { TRISTATE_PASSWORD_COST: 'low', ...next?.environment };
    if (next !== undefined)
      return withShop({ ...next, environment, progress }, (shop) => continueWith([...shops, shop]));
    const results: SideResult[][] = [];
    for (const load of loads) results.push(await alternate(shops, load, progress));
    for (const shop of shops) await shop.checkInvariants();
    return results;
  };
  return continueWith([]);
}

async function alternate(
  shops: readonly BenchShop[],
  load: SideLoad,
  progress: Progress,
): Promise<SideResult[]> {
  const sides: { shop: BenchShop; loop: ClosedLoop; runs: Throughput[] }[] = [];
  for (const shop of shops) sides.push({ shop, loop: await load.open(shop), runs: [] });
  for (const share of warmUpShares)
    for (const [index, { loop }] of sides.entries())
      await progress.step('warm-up', () =>
        loop.warmUp(share * load.warmUpSeconds * (load.warmUps?.[index] ?? 1)),
      );
  for (let run = 1; run <= load.runs; run++)
    await progress.step(`${load.title}, ${run} of ${load.runs}`, async () => {
      for (const { loop, runs } of sides) runs.push(await loop.measure(load.connections, load.seconds));
    });
  const results: SideResult[] = [];
  for (const { shop, loop, runs } of sides)
    results.push({ runs, ...(await measureSize(shop)), loneMs: await loop.measureLoneMs() });
  return results;
}

/** Omits the launcher, which is the process of the benchmark. */
async function measureSize({ shop }: BenchShop): Promise<Pick<SideResult, 'processes' | 'memoryBytes'>> {
  const run = findLiveRun(shop.state);
  const all = run === undefined ? [] : (await inspectShop(shop.state, run)).processes;
  const sizes = all.filter(({ kind }) => kind !== 'launcher').map(({ memoryBytes }) => memoryBytes);
  return { processes: sizes.length, memoryBytes: sumOf(sizes) };
}
