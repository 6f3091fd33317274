import type { AddedBranches } from '#contract/declarations.js';
import type { OrderData } from '#contract/order/order-data.js';
import type { Order } from '../domain/orders.js';

type AddedParts = Pick<Order, 'addedBranches' | 'data'>;

/** A row of `orders.added_branches`. jsonb does not keep the order of keys, so `details` lists the services. */
export interface AddedBranchesRow {
  readonly actions: AddedBranches;
  readonly details?: { readonly services: readonly string[]; readonly data?: OrderData } | null;
}

/** A subquery for the `AddedBranchesRow` of the order `id`. */
export const selectAddedBranches = `(
    SELECT jsonb_build_object('actions', actions, 'details', details) FROM orders.added_branches WHERE order_id = id)`;

/**
 * During an upgrade, release 0.10 resumes PENDING orders too. It reads only `actions`, so it would run the branches
 * without their data, and in alphabetical order. It takes this entry for a branch without an action, and no coordinator
 * begins such a transaction. So the order stays PENDING until an instance that reads `details` resumes it.
 */
const needsDetails = { '': '' };

/** Returns undefined for an order without added branches. */
export function toAddedBranchesRow({ addedBranches, data }: AddedParts): AddedBranchesRow | undefined {
  if (addedBranches === undefined) return undefined;
  const services = Object.keys(addedBranches);
  if (data === undefined && services.join() === services.toSorted().join()) return { actions: addedBranches };
  return { actions: { ...addedBranches, ...needsDetails }, details: { services, ...(data && { data }) } };
}

export function fromAddedBranchesRow(row: AddedBranchesRow | null): AddedParts {
  if (row === null) return {};
  const { actions, details } = row;
  const services = details?.services ?? Object.keys(actions).sort();
  return {
    addedBranches: Object.fromEntries(services.map((service) => [service, actions[service] ?? ''])),
    ...(details?.data && { data: details.data }),
  };
}
