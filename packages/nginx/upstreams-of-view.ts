import { frontDoorStrategies, fullWeight } from '#protocols/balancing/strategy.js';
import { usableMembers } from '#protocols/failure-detector/usable-members.js';
import type { MemberView, View } from '#contract/membership/view.js';
import type { FrontDoor } from './front-door.js';
import type { UpstreamServer } from './upstream.js';

/** The planned front door, and the settings for updates from the control plane. */
export interface FollowingDoor {
  readonly planned: FrontDoor;
  /** 0 to 1: if fewer members of a service are alive, dead ones get requests too. */
  readonly keepShare: number;
}

/**
 * The front door for the current members. Members without requests stay in the list as `down`, even while
 * their process is down. So the hash strategies keep the clients of the others in place, and a restarted
 * instance gets its own back. A service without known members keeps its planned instances.
 */
export function followView({ planned, keepShare }: FollowingDoor, view: View): FrontDoor {
  const upstreams = new Map<string, readonly UpstreamServer[]>();
  for (const [service, servers] of planned.upstreams) {
    const members = view.members.filter((member) => member.service === service);
    upstreams.set(service, members.length === 0 ? servers : serversOf(servers, members, keepShare));
  }
  // Other instances take the requests of a single search process, so nginx need not wait for it once it is dead.
  const [search, ...moreSearch] = upstreams.get('search') ?? [];
  const isDead = view.members.some((one) => one.httpAddress === search?.address && one.state === 'dead');
  if (search !== undefined && moreSearch.length === 0 && isDead)
    upstreams.set('search', [{ ...search, down: true }]);
  const { frontDoor } = view.balancing;
  const strategy = frontDoorStrategies.find((name) => name === frontDoor) ?? planned.strategy;
  const { limits } = planned;
  const sheds = view.shedding === '' ? limits?.enabled : view.shedding === 'on';
  return {
    ...planned,
    strategy,
    upstreams,
    ...(limits !== undefined && { limits: { ...limits, enabled: sheds === true } }),
  };
}

function serversOf(
  planned: readonly UpstreamServer[],
  members: readonly MemberView[],
  keepShare: number,
): UpstreamServer[] {
  const usable = new Set(usableMembers(members, keepShare));
  const byAddress = new Map(members.map((member) => [member.httpAddress, member]));
  // A stable order, which the hash strategies need.
  const others = [...byAddress.keys()].filter((address) => !planned.some((one) => one.address === address));
  const addresses = [...planned.map(({ address }) => address), ...others.sort()];
  return addresses.map((address) => {
    const member = byAddress.get(address);
    if (member === undefined) return { address, weight: fullWeight, down: true };
    const { weight, slowStartShare, overloaded, canaryPercent } = member;
    return {
      address,
      weight,
      ...(slowStartShare < 1 && { slowStartShare }),
      ...(canaryPercent !== undefined && { canaryPercent }),
      ...(overloaded && { overloaded }),
      ...(!usable.has(member) && { down: true }),
    };
  });
}
