import type { ResponseHeader } from '#generated/store/rpc.js';
import type { Access } from '../domain/access.js';
import type { ClusterRequests } from '../domain/cluster-requests.js';
import type { KeyRequests } from '../domain/key-requests.js';
import type { LeaseRequests } from '../domain/lease-requests.js';
import type { MaintenanceRequests } from '../domain/maintenance-requests.js';
import type { Watches } from '../domain/watches.js';

/** Everything that clients can ask for, over gRPC or as JSON. */
export interface StoreApi {
  readonly keys: KeyRequests;
  readonly leases: LeaseRequests;
  readonly cluster: ClusterRequests;
  readonly maintenance: MaintenanceRequests;
  readonly access: Access;
  readonly watches: Watches;
  readonly header: () => ResponseHeader;
  /** Whether this member knows a leader. */
  readonly hasLeader: () => boolean;
}
