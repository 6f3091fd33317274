import type { Progress } from '#bootstrap/shared/progress.mjs';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan, ScalingResult } from './scaling-result.js';

const maxInstances = 4;
/**
 * The number of customers grows with the instances. With a fixed number, each instance would get fewer orders and form
 * smaller batches, so the database primary would do more work per order.
 */
const customersPerInstance = 32;
/**
 * Duration of an unmeasured load before each run. The database primary needs this time to open connections, to prepare
 * statements, and to finish the work that the warm-up has left behind.
 */
const settleSeconds = 20;
const loads = [
  {
    load: 'reads',
    weights: { 'hot-sku': 1 },
    services: ['inventory'],
  },
  {
    load: 'orders',
    weights: { order: 1 },
    services: ['order', 'inventory', 'account'],
  },
] as const;

type Case = ScalingResult['cases'][number];

export async function benchScaling(plan: ScalingPlan, progress: Progress): Promise<ScalingResult> {
  const machine = describeMachine({});
  // On a machine as small as an instance, nginx would be full with three or four instances.
  const machines = { cpu: plan.cores, overrides: { nginx: 0 } };
  const cases: Case[] = [];
  for (const one of loads) {
    const services = Object.fromEntries(one.services.map((name) => [name, { replicas: maxInstances }]));
    // An instance that returns from a drain gets its full share at once.
    const values = { machines, heartbeat: { slowStartMs: 0 }, services };
    const measure = (shop: BenchShop): Promise<Case[]> => scaleDown(shop, one, plan, progress);
    cases.push(...(await withShop({ stage: 10, progress, values }, measure)));
  }
  return { machine, plan, cases };
}

/** Drains one instance of each service after each measurement, so that all measurements have warm instances. */
async function scaleDown(
  shop: BenchShop,
  { load, weights, services }: (typeof loads)[number],
  { runs, seconds, warmUpSeconds }: ScalingPlan,
  progress: Progress,
): Promise<Case[]> {
  const { members } = new ControlClient(
    new FrontDoorClient(`http://127.0.0.1:${shop.port}`),
    shop.adminToken,
  );
  const loop = await ClosedLoop.open(shop, weights, undefined, customersPerInstance * maxInstances);
  await progress.step('warm-up', () => loop.warmUp(warmUpSeconds * services.length));
  const cases: Case[] = [];
  for (let run = 0; run < runs; run++) {
    await progress.step('settle', () => loop.measure(customersPerInstance * maxInstances, settleSeconds));
    const drained: string[] = [];
    for (let instances = maxInstances; instances > 0; instances--) {
      const measured = await progress.step(`${load}, instances: ${instances}`, () =>
        loop.measure(customersPerInstance * instances, seconds),
      );
      cases.push({ load, instances, ...measured });
      const last = instances > 1 ? services.map((service) => `${service}-${instances}`) : [];
      for (const name of last) await members.drain(name);
      drained.push(...last);
    }
    for (const name of drained) await members.undrain(name);
  }
  await shop.checkInvariants();
  return cases;
}
