import type { MembershipView as WireView } from '#generated/tristate/membership/v1/membership.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import { memberStates, type MemberView as CoreMember } from '#protocols/failure-detector/member-view.js';

/** One process in the view of the control plane. */
export interface MemberView extends CoreMember {
  /** 100 is full weight. The value is configured, or follows the load. */
  readonly weight: number;
  /** It fails requests that others serve, and gets none for some time. */
  readonly ejected?: boolean | undefined;
}

/** Settings from /control/balancing; an empty strategy stands for the configured one. */
export interface BalancingView {
  readonly frontDoor: string;
  readonly grpc: string;
  readonly adaptive: boolean;
}

/** Overload protection from /control/settings; empty for the configured value. */
export const sheddingStates = ['', 'on', 'off'] as const;
export type Shedding = (typeof sheddingStates)[number];

/** All members that the control plane knows. */
export interface View {
  /** Start time of the control plane. Versions of different epochs are not comparable. */
  readonly epoch: number;
  readonly version: number;
  /** False while a new control plane does not know all members yet. */
  readonly settled: boolean;
  readonly members: readonly MemberView[];
  readonly detector: DetectorName;
  readonly balancing: BalancingView;
  readonly shedding: Shedding;
}

export const asConfigured: BalancingView = { frontDoor: '', grpc: '', adaptive: false };

export function toWire(view: View): WireView {
  return {
    ...view,
    members: view.members.map((member) => ({ ...member, ejected: member.ejected === true })),
  };
}

/** An unknown state, from a control plane of a later version, counts as alive. */
export function fromWire(told: WireView): View {
  const { epoch, version, settled, members, detector, balancing, shedding } = told;
  return {
    epoch,
    version,
    settled,
    detector: detectorNames.find((name) => name === detector) ?? 'phi-accrual',
    balancing: balancing ?? asConfigured,
    shedding: sheddingStates.find((state) => state === shedding) ?? '',
    members: members.map((member) => ({
      ...member,
      state: memberStates.find((state) => state === member.state) ?? 'alive',
    })),
  };
}

/**
 * Decides whether a view replaces the known one. A new control plane does not know all members yet, and an
 * older view is outdated. If a whole service is missing, the view is probably wrong, and the last known
 * members stay. Traffic therefore continues without the control plane.
 */
export function acceptView(known: View | undefined, told: View): View | undefined {
  if (known === undefined) return told.settled ? told : undefined;
  const isOlder = told.epoch < known.epoch || (told.epoch === known.epoch && told.version <= known.version);
  if (isOlder) return known;
  if (!told.settled) return withStateChanges(known, told.members);
  const present = new Set(told.members.map(({ service }) => service));
  const kept = known.members.filter(({ service }) => !present.has(service));
  return kept.length === 0 ? told : { ...told, members: [...told.members, ...kept] };
}

/**
 * Merges a partial member list into the known view, and removes no member. The list is partial after the control plane
 * has restarted, because the members reconnect one by one.
 *
 * The clients of a service must use the partial list, instead of waiting for the complete list. Take a service with the
 * instances A and B. A rolling update restarts B together with the control plane, and then stops A. A client that had
 * not yet learned that B is back would have no instance to call.
 */
function withStateChanges(known: View, connected: readonly MemberView[]): View {
  const members = new Map(known.members.map((member) => [member.name, member]));
  const changed = connected.filter(({ name, state }) => members.get(name)?.state !== state);
  if (changed.length === 0) return known;
  for (const member of changed) members.set(member.name, member);
  return { ...known, members: [...members.values()] };
}
