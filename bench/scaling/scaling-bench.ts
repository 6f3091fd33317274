import type { Progress } from '#bootstrap/progress.mjs';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan, ScalingResult } from './scaling-result.js';

const maxInstances = 4;
const loads = [
  { load: 'reads', weights: { 'hot-sku': 1 }, services: ['inventory'] },
  { load: 'orders', weights: { order: 1 }, services: ['order', 'inventory', 'account'] },
] as const;
/** Each instance meets the same concurrency, whatever their number. */
const connectionsPerInstance = 32;

type Case = ScalingResult['cases'][number];

export async function benchScaling(plan: ScalingPlan, progress: Progress): Promise<ScalingResult> {
  const machine = describeMachine({});
  const cases: Case[] = [];
  for (let run = 0; run < plan.runs; run++)
    for (const one of loads) {
      const services = Object.fromEntries(one.services.map((name) => [name, { replicas: maxInstances }]));
      const values = { machines: { cpu: plan.cores }, services };
      cases.push(
        ...(await withShop({ stage: 10, progress, values }, (shop) => scaleDown(shop, one, plan, progress))),
      );
    }
  return { machine, plan, cases };
}

/** Drains one instance of each service after each measurement, so that all measurements have warm instances. */
async function scaleDown(
  shop: BenchShop,
  { load, weights, services }: (typeof loads)[number],
  { seconds, warmUpSeconds }: ScalingPlan,
  progress: Progress,
): Promise<Case[]> {
  const { members } = new ControlClient(
    new FrontDoorClient(`http://127.0.0.1:${shop.port}`),
    shop.adminToken,
  );
  const loop = await ClosedLoop.open(shop, weights);
  await progress.step('warm-up', () => loop.warmUp(warmUpSeconds * services.length));
  const cases: Case[] = [];
  for (let instances = maxInstances; instances > 0; instances--) {
    const measured = await progress.step(`${load}, instances: ${instances}`, () =>
      loop.measure(connectionsPerInstance * instances, seconds),
    );
    cases.push({ load, instances, ...measured });
    if (instances > 1) for (const service of services) await members.drain(`${service}-${instances}`);
  }
  await shop.checkInvariants();
  return cases;
}
