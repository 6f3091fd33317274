import type { Cluster } from '#client/database-client.js';
import type { Fault } from '#client/faults-client.js';
import type { ActiveFault } from '#contract/console/live.js';
import { orderCorrelationPrefix } from '#contract/console/order-causes.js';
import { serverName } from '#contract/database/cluster-names.js';
import type { ListedDisturbance } from '#contract/faults/disturbance.js';
import { describeDisturbance } from '#contract/faults/describe-disturbance.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';

interface KnownFaults {
  /** Faults at failpoints. */
  readonly faults: readonly Fault[];
  readonly members: ListedMembers | undefined;
  readonly clusters: readonly Cluster[];
  readonly pauses: readonly ActiveFault[];
  readonly disturbances: readonly ListedDisturbance[];
}

function toFault(one: ListedDisturbance): ActiveFault {
  const { id, name, verb, from, leftMs } = one;
  const group = one.with && [name, ...one.with];
  const where = group?.join(', ') ?? name;
  return {
    id,
    what: describeDisturbance(one),
    verb,
    where,
    leftMs,
    ...(group && { group }),
    ...(from && { from }),
  };
}

function describeAsynchronous(clusters: readonly Cluster[]): ActiveFault[] {
  const where = clusters
    .flatMap(({ name, synchronous }) => (synchronous === 'none' ? serverName(name) : []))
    .join(', ');
  return where === ''
    ? []
    : [{ id: 'asynchronous', what: 'synchronous none', where, canLoseOrders: true, cannotHeal: true }];
}

/** All injected faults. */
export function listFaults({ faults, members, clusters, pauses, disturbances }: KnownFaults): ActiveFault[] {
  const drained = members?.members.filter(({ draining }) => draining) ?? [];
  // The result of an order tells of its own fault, which waits at several steps, and acts at one of them at most.
  const general = faults.filter(({ correlationId }) => !correlationId?.startsWith(orderCorrelationPrefix));
  return [
    ...general.map(({ id, point, action, processes, leftMs }) => ({
      id,
      what: `${action} at ${point}`,
      where: processes.join(', '),
      leftMs,
    })),
    ...clusters
      .flatMap(({ lags }) => lags)
      .map(({ id, member, lagMs, leftMs }) => ({
        id,
        what: `lag ${lagMs / 1_000} s`,
        where: member,
        leftMs,
      })),
    ...describeAsynchronous(clusters),
    ...pauses,
    ...disturbances.map(toFault),
    ...drained.map(({ name }) => ({
      id: `drain ${name}`,
      what: 'drain',
      verb: 'drain' as const,
      where: name,
    })),
  ];
}
