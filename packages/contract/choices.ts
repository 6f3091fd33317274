export const consistencyLevels = ['strong', 'read-your-writes', 'monotonic', 'causal', 'eventual'] as const;
export type ConsistencyLevel = (typeof consistencyLevels)[number];

export const readYourWritesStrategies = ['primary', 'window', 'token'] as const;
export type ReadYourWrites = (typeof readYourWritesStrategies)[number];

/** Commit protocols that a caller can request. */
export const protocolNames = ['saga', 'tcc', '2pc', '3pc', 'none'] as const;
export type ProtocolName = (typeof protocolNames)[number];

/** True for the protocols that can break the invariants: `none` after any rejection, and `3pc` in a partition. */
export function isUnsafeProtocol(name: unknown): boolean {
  return name === '3pc' || name === 'none';
}

/** True for the protocols whose branches keep their locks in prepared transactions of PostgreSQL. */
export function preparesTransactions(name: ProtocolName | undefined): boolean {
  return name === '2pc' || name === '3pc';
}

/** Has the admin token in a request whose Authorization header belongs to a customer. It allows the unsafe protocols. */
export const adminTokenHeader = 'X-Admin-Token';

/** Transport of calls between the services. `rpc` is the protocol of this repository. */
export const remoteTransports = ['rest', 'grpc', 'rpc'] as const;
export type RemoteTransport = (typeof remoteTransports)[number];

/** Condition for the acknowledgement of a write. */
export const synchronousModes = ['none', 'flush', 'remote_apply'] as const;
export type SynchronousMode = (typeof synchronousModes)[number];

/** Promotion of a replica: automatic, or by command. */
export const failoverModes = ['hot', 'cold'] as const;
export type FailoverMode = (typeof failoverModes)[number];
