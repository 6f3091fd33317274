import type { Progress } from '#bootstrap/progress.mjs';
import { inspectShop } from '#launcher/inspect-shop.js';
import { findLiveRun } from '#launcher/run-record.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import { ClosedLoop } from './closed-loop.js';
import type { LayoutPlan, LayoutResult, LayoutShop } from './scaling-result.js';

/** The shops of a group run at the same time, and are measured alternately. */
const groups: readonly (readonly LayoutShop[])[] = [
  [
    { stage: 7, layout: 'shared' },
    { stage: 8, layout: 'shared' },
    { stage: 8, layout: 'separate' },
  ],
  [
    { stage: 10, layout: 'shared' },
    { stage: 10, layout: 'separate' },
  ],
];
const connections = 32;

type Started = readonly (readonly [LayoutShop, BenchShop])[];

/** Orders with one PostgreSQL cluster, and with one for each database. Only the database servers have a CPU quota. */
export async function benchLayout(plan: LayoutPlan, progress: Progress): Promise<LayoutResult> {
  const machine = describeMachine({});
  const withShops = <Result>(
    [next, ...rest]: readonly LayoutShop[],
    work: (shops: Started) => Promise<Result>,
    started: Started = [],
  ): Promise<Result> => {
    if (next === undefined) return work(started);
    const values = { postgres: { layout: next.layout }, machines: { overrides: { postgres: plan.cores } } };
    return withShop({ stage: next.stage, progress, values, replicas: plan.replicas }, (shop) =>
      withShops(rest, work, [...started, [next, shop]]),
    );
  };
  const cases: LayoutResult['cases'][number][] = [];
  for (const group of groups)
    cases.push(...(await withShops(group, (shops) => compare(shops, plan, progress))));
  return { machine, plan, cases };
}

async function compare(
  shops: Started,
  { runs, seconds, warmUpSeconds }: LayoutPlan,
  progress: Progress,
): Promise<LayoutResult['cases']> {
  const loops: (readonly [LayoutShop, BenchShop, ClosedLoop])[] = [];
  for (const [one, shop] of shops) {
    const loop = await ClosedLoop.open(shop, { order: 1 });
    await progress.step('warm-up', () => loop.warmUp(warmUpSeconds));
    loops.push([one, shop, loop]);
  }
  const cases: LayoutResult['cases'][number][] = [];
  for (let run = 0; run < runs; run++)
    for (const [one, shop, loop] of loops) {
      const title = `stage ${one.stage}, ${one.layout}`;
      const throughput = await progress.step(title, () => loop.measure(connections, seconds));
      cases.push({ ...one, ...throughput, memoryBytes: await measureMemory(shop) });
    }
  for (const [, shop] of shops) await shop.checkInvariants();
  return cases;
}

/** Without the launcher, which is the process of the benchmark. */
async function measureMemory({ shop: { state } }: BenchShop): Promise<number> {
  const run = findLiveRun(state);
  const processes = run === undefined ? [] : (await inspectShop(state, run)).processes;
  return processes.reduce((sum, { kind, memoryBytes }) => sum + (kind === 'launcher' ? 0 : memoryBytes), 0);
}
