import type { ControlClient } from '#client/control-client.js';
import type { TrialReport } from '#contract/console/experiment.js';
import { maxRequestedGids } from '#contract/control/schemas.js';
import { checkInvariants } from '#hosts/observe/invariants.js';
import type { Observation } from '../figures/observation.js';

type Damage = Pick<TrialReport, 'invariants'> & Pick<Observation, 'damagedOrderIds'>;

/**
 * Checks the invariants after a trial, and collects the ids of all orders that violate them.
 *
 * @param ownOrders the orders of the trial's customers, by id
 */
export async function assessDamage(
  control: ControlClient,
  ownOrders: Observation['orders'],
): Promise<Damage> {
  let verdict = await checkInvariants(control);
  // Ask for the complete lists only if one was truncated, because earlier releases reject the parameter.
  if (verdict?.laws.some(({ gids, orders = 0 }) => gids !== undefined && gids.length < orders) === true)
    verdict = await checkInvariants(control, maxRequestedGids);
  if (verdict === undefined) return { invariants: null };
  const broken = verdict.laws.filter(({ ok }) => !ok);
  // An invariant without a count of orders may list other transactions, such as transfers.
  const damagedOrderIds = new Set(
    broken.flatMap(({ gids = [], orders }) =>
      orders === undefined ? gids.filter((gid) => ownOrders?.has(gid)) : gids,
    ),
  );
  return {
    damagedOrderIds,
    invariants: {
      ok: verdict.ok,
      count: verdict.laws.length,
      broken: broken.map(({ name, actual }) => `${name} (found: ${actual})`),
      violations: broken.map(({ name, expected, actual, orders }) => ({ name, expected, actual, orders })),
      damagedOrders: damagedOrderIds.size,
    },
  };
}
