import type { z } from 'zod';
import type { clusterSchema } from '#contract/database/schemas.js';
import type { ClusterRecord } from '#database/postgres/cluster-record.js';
import { formatLsn } from '#database/postgres/position.js';
import { timings } from '#protocols/failover/timings.js';
import type { LossyFailover, Observation } from './observation.js';
import type { ReplicaLag } from './replica-lags.js';

type Cluster = z.output<typeof clusterSchema>;
export type MemberView = Cluster['members'][number];

/** The controller adds the names of the cluster and of this instance. */
export interface ClusterView extends Omit<
  Cluster,
  'name' | 'failover' | 'lags' | 'history' | 'lossyFailovers'
> {
  readonly lags: readonly ReplicaLag[];
  readonly history: ClusterRecord['history'];
  readonly lossyFailovers: readonly LossyFailover[];
}

interface ClusterState {
  readonly record: ClusterRecord;
  readonly members: readonly string[];
  readonly observation: (name: string) => Observation | undefined;
  readonly leaseLeftMs: number;
  readonly isLeaseOver: boolean;
  readonly confirming: number;
  readonly awaited: readonly string[];
  readonly isEmpty: (name: string) => boolean;
  readonly lags: readonly ReplicaLag[];
  readonly nowMs: number;
}

export function describeCluster(state: ClusterState): ClusterView {
  const { record, leaseLeftMs, lags } = state;
  const { epoch, primary, phase, mode, synchronous, history } = record;
  return {
    epoch,
    primary: leaseLeftMs > 0 ? primary : null,
    phase,
    mode,
    synchronous,
    synchronousReplicas: state.confirming,
    leaseLeftMs: Math.round(leaseLeftMs),
    members: state.members.map((name) => describeMember(name, state)),
    lags,
    history,
    ...(state.isLeaseOver &&
      phase !== 'failing-over' && { waiting: { lostPrimary: primary, servers: [...state.awaited] } }),
    lossyFailovers: lossyFailoversOf(state),
  };
}

/** The servers' tables outlive a lost record. The server with the latest epoch has the rows of all earlier epochs. */
function lossyFailoversOf({ members, observation }: ClusterState): readonly LossyFailover[] {
  const seen = members.flatMap((name) => observation(name) ?? []);
  return seen.sort((one, other) => other.epoch - one.epoch)[0]?.lossyFailovers ?? [];
}

function describeMember(name: string, state: ClusterState): MemberView {
  const { record, observation, nowMs } = state;
  const seen = observation(name);
  const isFresh = seen !== undefined && nowMs - seen.askedAtMs <= timings.freshMs;
  const synchronous =
    record.synchronous !== 'none' && name !== record.primary && record.synchronousReplicas.includes(name);
  if (!isFresh) {
    const unknown = { lsn: null, lagBytes: null, lagMs: null, delayMs: 0 };
    return {
      name,
      role: 'unreachable',
      ...unknown,
      synchronous,
      ...(state.isEmpty(name) && { isEmpty: true }),
    };
  }
  const details = {
    lsn: formatLsn(seen.replayed),
    synchronous,
    delayMs: seen.delayMs,
    ...(seen.refusesConnections === true && { refusesConnections: seen.refusesConnections }),
  };
  if (!seen.recovering) {
    const role = name === record.primary ? 'primary' : 'old-primary';
    return { name, role, ...details, lagBytes: null, lagMs: null };
  }
  return { name, role: 'replica', ...details, ...lagOf(seen, observation(record.primary)) };
}

/**
 * A replica that has replayed the primary's last known position has no lag. Otherwise the lag is the age of
 * its latest data, with the precision of the lease's renewals.
 */
function lagOf(
  replica: Observation,
  primary: Observation | undefined,
): { lagBytes: number | null; lagMs: number | null } {
  const lagBytes = primary === undefined ? null : Math.max(0, Number(primary.lsn - replica.replayed));
  const isUpToDate = primary !== undefined && lagBytes === 0 && primary.askedAtMs <= replica.askedAtMs;
  return { lagBytes, lagMs: isUpToDate ? 0 : Math.max(0, Math.round(replica.behindMs ?? 0)) };
}
