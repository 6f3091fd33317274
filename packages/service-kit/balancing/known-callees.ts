import { plannedTargets, type PlannedCanaries } from '#contract/canaries.js';
import type { ClientStrategy } from '#protocols/balancing/strategy.js';
import type { Target } from '#protocols/balancing/target.js';
import type { Callees } from './callees.js';

/** The configured instances, in use until the first view of the control plane. */
export class KnownCallees implements Callees {
  constructor(
    private readonly peers: ReadonlyMap<string, readonly string[]>,
    readonly strategy: ClientStrategy,
    private readonly canaries: PlannedCanaries = {},
  ) {}

  targets(service: string): readonly Target[] {
    return plannedTargets(this.peers.get(service) ?? [], this.canaries[service]);
  }

  addresses(service: string): readonly string[] {
    return this.targets(service).map(({ address }) => address);
  }

  onChange(): () => void {
    return () => undefined;
  }
}
