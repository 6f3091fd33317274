import type { ClusterRecord } from '#database/postgres/cluster-record.js';

import type { StartReason } from '#launcher/supervisor/process-supervisor.js';
import type { FolderState } from '#launcher/postgres/server-folder.js';

/** Maximum wait for a promotion before a crashed primary restarts as the primary. */
export const holdBackMs = 10_000;

/**
 * Time after a promotion before the old primary is cloned. The clone would compete with the recovery of the
 * shop for disk and CPU.
 */
export const cloneAfterMs = 3_000;

/** Number of consecutive ends soon after a start, after which the data of a replica is replaced. */
export const quickDeathsBeforeClone = 4;

export interface Situation {
  readonly member: string;
  readonly record: ClusterRecord;
  readonly folder: FolderState;
  readonly reason: StartReason;
  readonly quickDeaths: number;
  /** Time for which the start has been delayed. */
  readonly heldMs: number;
  /** Other running members. Without one, no promotion is possible. */
  readonly liveOthers: number;
  /** Whether the database failover is running. */
  readonly hasFailover: boolean;
  /** Known duration of the primary in the record. */
  readonly primaryForMs: number;
}

/**
 * Action for a stopped server: `start` it with its data, `wait` and decide again, or `clone` it from the
 * primary first.
 */
export type Decision = 'start' | 'wait' | 'clone';

export function decideStart(situation: Situation): Decision {
  const { member, record, folder, quickDeaths } = situation;
  if (member === record.primary) return decidePrimary(situation);
  if (!folder.exists) return 'clone';
  // Without the file the server was a primary. Its log may contain entries that the current primary does not
  // have.
  if (!folder.isStandby) return isUrgent(situation) ? 'clone' : 'wait';
  if (isOrderedAnew(member, record, folder)) return 'clone';
  return quickDeaths >= quickDeathsBeforeClone ? 'clone' : 'start';
}

/** A primary without another replica may reject writes until this one starts. */
function isUrgent({ liveOthers, primaryForMs }: Situation): boolean {
  const otherReplicas = liveOthers - 1;
  return otherReplicas < 1 || primaryForMs >= cloneAfterMs;
}

function decidePrimary({ record, folder, ...situation }: Situation): Decision {
  // The data of the primary is lost. After the promotion of a replica, this server is cloned.
  if (!folder.exists) return 'wait';
  // A promotion is in progress, and requires a running server.
  if (folder.isStandby) return 'start';
  // In a synchronous mode a new primary takes no writes without a replica. A restart is then faster than a promotion,
  // after which this server would have to be cloned first.
  const minOthers = record.synchronous === 'none' ? 1 : 2;
  const mayBeReplaced =
    situation.reason === 'died' &&
    situation.hasFailover &&
    record.mode === 'hot' &&
    record.phase !== 'stuck' &&
    situation.liveOthers >= minOthers;
  return mayBeReplaced && situation.heldMs < holdBackMs ? 'wait' : 'start';
}

/** Whether a running server must be killed and cloned: it is a former primary, or a clone was requested. */
export function mustBeReplaced(member: string, record: ClusterRecord, folder: FolderState): boolean {
  if (member === record.primary || !folder.exists) return false;
  return !folder.isStandby || isOrderedAnew(member, record, folder);
}

function isOrderedAnew(member: string, record: ClusterRecord, folder: FolderState): boolean {
  return (record.cloneOrders[member] ?? 0) > folder.executedCloneOrder;
}
