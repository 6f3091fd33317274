import type { FieldError } from '#contract/errors/problem.js';
import { branchesOfAddedServices } from './branches.js';
import type { OrderExecution } from './order-execution.js';
import type { Order } from './orders.js';

/** Why an order with this data must not be stored. */
export type DataRefusal =
  | { result: 'invalid-data'; errors: readonly FieldError[] }
  /** The service could not be asked. The client may use the key again. */
  | { result: 'unchecked-data'; service: string };

/**
 * Has each service validate its entry in the data of an order. Returns undefined if all entries are valid.
 *
 * A branch would refuse invalid data too, but only after the debit, which the protocol `none` never takes back. A
 * refusal also has no room for the names of the fields.
 */
export async function checkData(
  order: Order,
  execution: Pick<OrderExecution, 'checkPayload'>,
  deadlineAtMs: number,
): Promise<DataRefusal | undefined> {
  const services = Object.keys(order.data ?? {});
  const branches = branchesOfAddedServices(order).filter(({ participant }) => services.includes(participant));
  const known = Object.keys(order.addedBranches ?? {});
  const unknown = services.find((service) => !known.includes(service));
  if (unknown !== undefined) {
    const choice = known.length === 0 ? 'this shop has none' : `choose from ${known.join(', ')}`;
    const message = `is not an added service with a branch in orders: ${choice}`;
    return { result: 'invalid-data', errors: [{ field: `data.${unknown}`, message }] };
  }
  const checks = await Promise.all(
    branches.map(async (branch) => ({
      service: branch.participant,
      found: await execution.checkPayload?.(branch, deadlineAtMs),
    })),
  );
  const errors = checks.flatMap(({ service, found = [] }) =>
    found.map(({ field, message }) => ({ field: field.replace(/^data\b/, `data.${service}`), message })),
  );
  if (errors.length > 0) return { result: 'invalid-data', errors };
  const unchecked = checks.find(({ found }) => found === undefined);
  return unchecked && { result: 'unchecked-data', service: unchecked.service };
}
