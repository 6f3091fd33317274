/** The rolling update of a shop on this machine: the launcher's counterpart of `helm upgrade`. */
import { isDeepStrictEqual } from 'node:util';

import { AdminCalls } from '#client/admin-calls.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { MembersClient } from '#client/members-client.js';
import { waitFor } from '#client/wait-for.js';
import { planNextStage } from '../evolve/plan-steps.js';
import type { PlannedService, PlannedStage } from '../plan/plan.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';
import { watchers } from '../servers/services.js';
import type { ShopParts } from '../servers/shop-parts.js';
import type { Values } from '../plan/topology.js';

/** Longer than a stopping instance needs to be taken out of load balancing and to finish its requests. */
const stopTimeoutMs = 10_500;
/**
 * How long to wait until the control plane lists a started instance as alive. It exceeds the 30 s for which the control
 * plane keeps traffic away from an instance that has crashed repeatedly.
 */
const joinTimeoutMs = 45_000;
/**
 * An instance that the control plane has listed as alive for this long receives requests, because nginx picks up
 * changes of that list within half a second.
 */
const inTrafficAfterMs = 1_000;

/** Returns the plan for new values. Running instances keep their ports, and new canaries get free ports. */
export async function planRelease(shop: ShopParts, values: Values): Promise<PlannedStage> {
  const { plan } = shop.current;
  const services = (await planNextStage(shop, values)).plan.services.map((next) => {
    const running = plan.services.find(({ name }) => name === next.name);
    if (running !== undefined) return { ...next, httpPort: running.httpPort, callPort: running.callPort };
    if (shop.site.network === undefined) return next;
    throw new Failure(
      `${next.name} cannot join a shop with --network-faults, whose proxies are fixed. Pass the canary's values to \`up\` instead.`,
    );
  });
  return { values, plan: { ...plan, services } };
}

/**
 * Starts the new instances of `next`, then replaces the instances whose program or environment differs, and finally
 * stops the instances that `next` lacks. It changes one instance at a time, so the others keep serving. It compares
 * `next` with the processes that actually exist. So if a rollout fails midway, a second call with the former stage as
 * `next` undoes it.
 */
export async function rollOut(shop: ShopParts, next: PlannedStage): Promise<void> {
  const { supervisor } = shop.site;
  const { services } = next.plan;
  const leaving = shop.current.plan.services.filter(({ name }) => !services.some((one) => one.name === name));
  // Pass no environment variables for connecting to the store. Only the `watchers` (the control plane and the failover
  // service) need them, and a release never changes these two services.
  const plans = shop
    .planServices(next, {})
    .filter((_, index) => !watchers.has(services[index]?.service ?? ''));
  const isOutdated = (plan: ProcessPlan): boolean =>
    supervisor
      .planned()
      .some((one) => one.name === plan.name && !isDeepStrictEqual(commandOf(one), commandOf(plan)));
  // Keep the instances that `next` lacks in the plan until they have stopped. They then keep serving during the
  // rollout, and if the rollout fails, the call that undoes it still finds them.
  shop.current = { ...next, plan: { ...next.plan, services: [...services, ...leaving] } };
  for (const plan of [...plans.filter(({ name }) => !supervisor.has(name)), ...plans.filter(isOutdated)]) {
    if (supervisor.has(plan.name)) await stop(shop, plan.name);
    await supervisor.start([plan]);
    await letIntoTraffic(shop, plan.name);
  }
  for (const { name } of leaving) await stop(shop, name);
  shop.current = next;
}

const commandOf = ({ args, environment }: ProcessPlan): unknown => [args, environment];

const findControlPlane = ({ plan }: PlannedStage): PlannedService | undefined =>
  plan.services.find(({ service }) => service === 'control-plane');

/** After SIGTERM, a service tells the control plane that it leaves, and serves until no more requests arrive. */
async function stop(shop: ShopParts, name: string): Promise<void> {
  if (findControlPlane(shop.current) === undefined) await reloadNginx(shop, name);
  await shop.site.supervisor.remove([name], stopTimeoutMs, 'SIGTERM');
}

async function letIntoTraffic(shop: ShopParts, name: string): Promise<void> {
  const controlPlane = findControlPlane(shop.current);
  if (controlPlane === undefined) return reloadNginx(shop);
  const client = new FrontDoorClient(`http://127.0.0.1:${controlPlane.httpPort}`);
  const members = new MembersClient(new AdminCalls(client, shop.adminToken));
  const hasJoined = async (): Promise<boolean> => {
    const view = await members.list().catch(() => undefined);
    const member = view?.settled === true ? view.members.find((one) => one.name === name) : undefined;
    return member?.state === 'alive' && member.sinceMs >= inTrafficAfterMs;
  };
  if (!(await waitFor(hasJoined, { timeoutMs: joinTimeoutMs, intervalMs: 200 })))
    throw new Failure(
      `${name} has started, but the control plane has not listed it as alive within ${joinTimeoutMs / 1_000} s.`,
    );
}

/**
 * Without a control plane, the launcher itself tells nginx which instances run.
 * @param stopping an instance that gets no further requests, unless it is the only instance of its service
 */
async function reloadNginx(shop: ShopParts, stopping?: string): Promise<void> {
  const { values, plan } = shop.current;
  const planned = plan.services;
  const running = planned.filter(({ name }) => name !== stopping && shop.site.supervisor.has(name));
  const services = planned.filter(
    (one) => running.includes(one) || !running.some(({ service }) => service === one.service),
  );
  await shop.frontDoor.serve({ values, plan: { ...plan, services } });
  await shop.frontDoor.awaitFormerWorkers();
}
