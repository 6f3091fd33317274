import { createHash } from 'node:crypto';
import type { SynchronousMode } from '#contract/choices.js';
import type { ConsistencyRequirement } from './consistency-requirement.js';
import type { CurrentWal, WalLocation } from './current-wal.js';
import { gap, type ClusterPositions } from './session-positions.js';
import type { Session } from './session-token.js';

/** Servers that may answer a read. */
export type Route =
  | { readonly from: 'primary' }
  /** A replica that has replayed the primary's current position (read index; Ongaro 2014, 6.4). */
  | { readonly from: 'read-index' }
  /**
   * A replica that has replayed `minLsn`, and all commits older than `withinMs`; otherwise the primary. A key
   * selects a preferred replica.
   */
  | {
      readonly from: 'replica';
      readonly minLsn: bigint;
      readonly withinMs?: number;
      readonly key?: string;
    }
  /** The session has seen or written data that no server has any more. */
  | { readonly from: 'nowhere' };

export interface ReadRequest {
  readonly requirement: ConsistencyRequirement;
  readonly account: string | undefined;
  readonly session: Session | undefined;
  /** In the cluster that is read. */
  readonly positions: ClusterPositions;
  /** Whether the read is for data of the account, not for shared data. */
  readonly own: boolean;
}

export interface ReadContext {
  readonly wal: Pick<CurrentWal, 'locationOf'>;
  readonly synchronous: SynchronousMode;
  readonly windowMs: number;
  readonly nowMs: number;
}

const primary: Route = { from: 'primary' };
const readIndex: Route = { from: 'read-index' };
const anyReplica = { from: 'replica', minLsn: 0n } as const satisfies Route;

export function routeOf(request: ReadRequest, context: ReadContext): Route {
  const { requirement, session } = request;
  const { written, seen, gaps } = request.positions;
  const { wal } = context;
  switch (requirement.level) {
    case 'strong':
      // In other modes, a replica lags by more than a round trip to the primary.
      return context.synchronous === 'remote_apply' ? readIndex : primary;
    case 'read-your-writes':
      return readYourWrites(request, context);
    case 'monotonic': {
      const key = request.account ?? session?.account;
      return replicaWith([wal.locationOf(seen)], gaps & gap.reads, key);
    }
    case 'causal':
      if (session === undefined && request.own) return primary;
      return replicaWith([wal.locationOf(written), wal.locationOf(seen)], gaps);
    case 'eventual':
      return anyReplica;
  }
}

function readYourWrites({ requirement, session, positions, own }: ReadRequest, context: ReadContext): Route {
  // A client without a session has written unknown data, but only its own.
  if (own && (session === undefined || requirement.strategy === 'primary')) return primary;
  if (session === undefined || requirement.strategy === 'primary') return anyReplica;
  if (requirement.strategy === 'token')
    return replicaWith([context.wal.locationOf(positions.written)], positions.gaps & gap.writes);
  const { nowMs, windowMs } = context;
  // A window alone suffices only while no replica lags by more than its length.
  return nowMs - session.wroteAtMs < windowMs ? primary : { ...anyReplica, withinMs: windowMs };
}

/** @param gaps those that the level must cover */
function replicaWith(locations: readonly WalLocation[], gaps: number, key?: string): Route {
  let minLsn = 0n;
  for (const place of locations) {
    if (place === 'lost') return { from: 'nowhere' };
    if (place === 'ahead') return primary;
    if (place > minLsn) minLsn = place;
  }
  if (gaps !== 0) return readIndex;
  return key === undefined ? { from: 'replica', minLsn } : { from: 'replica', minLsn, key };
}

/**
 * The replicas by the weight that the key gives to each (rendezvous hashing; Thaler, Ravishankar 1998). When
 * a replica leaves, only its own keys move, each to its second choice.
 */
export function inOrderOfKey<Named extends { readonly name: string }>(
  replicas: readonly Named[],
  key: string,
): Named[] {
  return replicas
    .map((replica) => ({ replica, weight: weightOf(replica.name, key) }))
    .sort((left, right) => right.weight - left.weight)
    .map(({ replica }) => replica);
}

/** Rotates the order, so that all replicas get the same share of reads. */
export function inTurn<Item>(items: readonly Item[], turn: number): Item[] {
  const first = items.length === 0 ? 0 : turn % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}

function weightOf(name: string, key: string): number {
  return createHash('sha256').update(`${name}\n${key}`).digest().readUIntBE(0, 6);
}
