import { createHash } from 'node:crypto';
import { booksPrefix, branchPrefix, eventsPrefix, pricesPath } from '#contract/internal-paths.js';
import type { ServiceName } from '#contract/service-names.js';

/** Hash of a caller's key. A service can verify the key with it, and cannot impersonate the caller. */
export function hashOfKey(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}

/**
 * Who may call which gRPC service, or which REST route where services speak that, by the beginning of the path; everything else is refused. Money moves only on
 * the word of the coordinator, or of the service that records orders where there is none, which is also the only one that the coordinator
 * takes transactions from.
 */
const mayCall: readonly (readonly [path: string, callers: readonly ServiceName[]])[] = [
  ['/tristate.participant.v1.Participant/Exchange', ['coordinator']],
  // Served only without a coordinator.
  ['/tristate.participant.v1.Participant/Execute', ['order']],
  ['/tristate.coordinator.v1.Coordinator/Execute', ['order']],
  ['/tristate.coordinator.v1.Coordinator/ReadLog', ['control-plane']],
  ['/tristate.coordinator.v1.Coordinator/Repair', ['control-plane']],
  ['/tristate.inventory.v1.Inventory/', ['order']],
  ['/tristate.failover.v1.Failover/', ['database-failover']],
  ['/tristate.audit.v1.Audit/', ['control-plane', 'order']],
  ['/tristate.retention.v1.Retention/', ['control-plane', 'order']],
  [`${branchPrefix}/`, ['order']],
  [pricesPath, ['order']],
  [`${booksPrefix}/`, ['order']],
  ['/tristate.control.v1.Control/', ['control-plane']],
  [`${eventsPrefix}/`, ['monolith', 'order']],
  // The control plane checks that each member reports only for its own service.
  [
    '/tristate.membership.v1.Membership/',
    ['account', 'inventory', 'order', 'coordinator', 'search', 'database-failover', 'monolith'],
  ],
];

/** The services that may call a method. */
export function callersOf(path: string): readonly ServiceName[] {
  return mayCall.find(([prefix]) => path.startsWith(prefix))?.[1] ?? [];
}

/** The services that may call this process, identified by the hashes of their keys. */
export class Callers {
  private readonly byHash: ReadonlyMap<string, ServiceName>;

  constructor(hashes: Readonly<Partial<Record<ServiceName, string>>>) {
    this.byHash = new Map(
      Object.entries(hashes).map(([service, hash]) => [hash, service as ServiceName] as const),
    );
  }

  /** The owner of the key. The lookup by hash takes the same time for every key. */
  identify(key: string): ServiceName | undefined {
    return this.byHash.get(hashOfKey(key));
  }

  mayCall(caller: ServiceName, path: string): boolean {
    return mayCall.some(([prefix, callers]) => path.startsWith(prefix) && callers.includes(caller));
  }
}
