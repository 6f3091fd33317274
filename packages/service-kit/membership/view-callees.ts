import { clientStrategies, type ClientStrategy } from '#protocols/balancing/strategy.js';
import { splitCanaries, type Target } from '#protocols/balancing/target.js';
import type { MembershipView } from './members-view.js';
import type { Callees } from '../balancing/callees.js';

/** While at least this share of a service's instances is alive, suspected ones get no requests. */
const enoughAlive = 0.5;

/** Instances and strategy from the control plane. The configured instances are in use where it knows none. */
export class ViewCallees implements Callees {
  constructor(
    private readonly view: MembershipView,
    private readonly configured: Callees,
    /** Address of the transport of this process: during a change, members have different ones. */
    private readonly addressKey: 'grpcAddress' | 'rpcAddress' = 'grpcAddress',
  ) {}

  get strategy(): ClientStrategy {
    const chosen = this.view.current()?.balancing.grpc;
    return clientStrategies.find((name) => name === chosen) ?? this.configured.strategy;
  }

  targets(service: string): readonly Target[] {
    const members = this.view.members(service).filter((member) => member[this.addressKey] !== '');
    if (members.length === 0) return this.configured.targets(service);
    const { stable, canaries } = splitCanaries(members);
    const alive = stable.filter(({ state }) => state === 'alive');
    const chosen = alive.length >= Math.max(1, stable.length * enoughAlive) ? alive : stable;
    return [...chosen, ...canaries].map((member) => ({
      address: member[this.addressKey],
      weight: member.weight,
      ...(member.slowStartShare < 1 && { slowStartShare: member.slowStartShare }),
      ...(member.canaryPercent !== undefined && { canaryPercent: member.canaryPercent }),
    }));
  }

  addresses(service: string): readonly string[] {
    const members = this.view.current()?.members.filter((member) => member.service === service) ?? [];
    const addresses = members.map((member) => member[this.addressKey]).filter((address) => address !== '');
    return addresses.length === 0 ? this.configured.addresses(service) : addresses;
  }

  onChange(listener: () => void): () => void {
    return this.view.onChange(listener);
  }
}
