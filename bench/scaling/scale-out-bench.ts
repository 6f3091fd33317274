import type { Progress } from '#bootstrap/shared/progress.mjs';
import { describeMachine, type Machine } from '../report/machine.js';
import { spread, tableOf, type Table } from '../report/section.js';
import { compare } from '../step/step-bench.js';
import { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan } from './scaling-result.js';
import { sideBySide, type SideLoad, type SideResult } from './side-by-side.js';

const services = ['order', 'inventory', 'account'];
/** The machines that get a CPU quota, by the name of the limit. */
const limits = { PostgreSQL: ['postgres'], services };
const connections = 128;

export interface ScaleOutResult {
  readonly machine: Machine;
  readonly plan: ScalingPlan;
  /** The first side has one instance of each service, and the second side has four. */
  readonly cases: readonly { readonly limit: string; readonly sides: readonly SideResult[] }[];
}

/** Compares the order rates of stage 10 with one instance and with four instances of each service. */
export async function benchScaleOut(plan: ScalingPlan, progress: Progress): Promise<ScaleOutResult> {
  const machine = describeMachine({});
  const open: SideLoad['open'] = (shop) => ClosedLoop.open(shop, { order: 1 }, undefined, connections);
  const cases: ScaleOutResult['cases'][number][] = [];
  for (const [limit, names] of Object.entries(limits)) {
    const machines = { overrides: Object.fromEntries(names.map((name) => [name, plan.cores])) };
    const shops = [1, 4].map((replicas) => ({
      stage: 10,
      // Database replicas take no writes, and would only fill the computer.
      replicas: 0,
      values: { machines, services: Object.fromEntries(services.map((name) => [name, { replicas }])) },
    }));
    const load = { ...plan, title: limit, connections, warmUps: [1.5, 4.5], open };
    cases.push({ limit, sides: (await sideBySide(shops, [load], progress)).flat() });
  }
  return { machine, plan, cases };
}

export function scaleOutTable({ plan, cases }: ScaleOutResult): Table {
  const rows = cases.map(({ limit, sides: [one, four] }) => ({
    limit,
    ...compare({ ...one!, stage: 10 }, { ...four!, stage: 10 }),
  }));
  const method =
    `Sagas of ${connections} customers, with one → four instances each of order, inventory and account, and no database replicas. Only the limiting machines have a quota, of ${plan.cores} core each. ` +
    `The shops run side by side; median and range of ${plan.runs} alternations of ${plan.seconds} s.`;
  return tableOf(method, rows, {
    limit: ({ limit }) => limit,
    'four ÷ one': ({ ratio }) => spread([ratio.min, ratio.median, ratio.max], { digits: 2, unit: ' ×' }),
    'orders/s': ({ before, after }) => `${before.perSecond} → ${after.perSecond}`,
    unconfirmed: ({ before, after }) => `${before.failed} → ${after.failed}`,
    'lone order, ms': ({ before, after }) => `${before.loneMs.toFixed(1)} → ${after.loneMs.toFixed(1)}`,
  });
}
