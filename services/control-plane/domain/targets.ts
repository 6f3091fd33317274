import type { Topology } from '#contract/control/schemas.js';
import { isControlled } from '#contract/faults/fault.js';
import type { MemberView } from '#contract/membership/view.js';

/** A process that supports faults and settings. */
export interface Target {
  /** For example inventory-1. */
  readonly name: string;
  readonly service: string;
  /** HOST:PORT for calls of other services. */
  readonly callAddress: string;
}

/** Empty if the services share one process, which has no messages between services and no transaction log. */
export function targetsOf(topology: Topology | undefined): Target[] {
  return (topology?.processes ?? []).flatMap(({ name, service, grpcAddress, rpcAddress }) => {
    const callAddress = rpcAddress ?? grpcAddress;
    return callAddress !== undefined && isControlled(service) ? [{ name, service, callAddress }] : [];
  });
}

/**
 * Adds the canaries among the members to the configured topology. The configuration omits canaries, so that starting or
 * removing a canary does not restart the control plane.
 */
export function withCanaries(topology: Topology, members: readonly MemberView[]): Topology {
  const canaries = members
    .filter(({ canaryPercent }) => canaryPercent !== undefined)
    .map(({ name, service, httpAddress, grpcAddress, rpcAddress }) => ({
      name,
      service,
      httpAddress,
      ...(grpcAddress !== '' && { grpcAddress }),
      ...(rpcAddress !== '' && { rpcAddress }),
    }));
  return { ...topology, processes: [...topology.processes, ...canaries] };
}
