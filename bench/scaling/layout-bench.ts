import type { Progress } from '#bootstrap/shared/progress.mjs';
import { describeMachine } from '../report/machine.js';
import { ClosedLoop } from './closed-loop.js';
import type { LayoutPlan, LayoutResult, LayoutShop } from './scaling-result.js';
import { sideBySide, type SideLoad } from './side-by-side.js';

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

/** Orders with one PostgreSQL cluster, and with one for each database. Only the database servers have a CPU quota. */
export async function benchLayout(plan: LayoutPlan, progress: Progress): Promise<LayoutResult> {
  const machine = describeMachine({});
  const open: SideLoad['open'] = (shop) => ClosedLoop.open(shop, { order: 1 });
  const cases: LayoutResult['cases'][number][] = [];
  for (const group of groups) {
    const sides = group.map(({ stage, layout }) => ({
      stage,
      replicas: plan.replicas,
      values: { postgres: { layout }, machines: { overrides: { postgres: plan.cores } } },
    }));
    const results = await sideBySide(sides, [{ ...plan, title: 'orders', connections, open }], progress);
    for (let run = 0; run < plan.runs; run++)
      for (const [index, { runs, memoryBytes }] of results.flat().entries())
        cases.push({ ...group[index]!, ...runs[run]!, memoryBytes });
  }
  return { machine, plan, cases };
}
