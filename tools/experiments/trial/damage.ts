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
  // An invariant can list the ids of the transactions that violate it. Ask for the complete lists only if a list was
  // truncated, because shops of earlier releases reject the parameter that sets the length.
  if (verdict?.laws.some(({ gids, orders = 0 }) => gids !== undefined && gids.length < orders) === true)
    verdict = await checkInvariants(control, maxRequestedGids);
  if (verdict === undefined) return { invariants: null };
  const broken = verdict.laws.filter(({ ok }) => !ok);
  // If an invariant reports no order count, its ids may also belong to other transactions, such as transfers. In that
  // case, keep only the ids of this trial's orders.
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
