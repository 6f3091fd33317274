/**
 * The rules by which a server of a cluster starts, and is replaced. The launcher evaluates them for its servers, and
 * the database failover for the script in a container (charts/tristate/files/postgres-server.sh).
 */
import type { Memory } from './cluster.js';
import { protectionOf } from './protection.js';

/** Maximum wait for a promotion before a crashed primary restarts as the primary. */
export const holdBackMs = 10_000;

/** Number of consecutive ends soon after a start, after which the data of a replica is replaced. */
export const quickDeathsBeforeClone = 4;

/** State of a server according to its data folder, which is also readable while the server is stopped. */
export interface FolderState {
  readonly exists: boolean;
  readonly isStandby: boolean;
  readonly executedCloneOrder: number;
}

export interface Situation {
  readonly member: string;
  readonly record: Memory;
  readonly folder: FolderState;
  /** False after an orderly stop. */
  readonly hasCrashed: boolean;
  readonly quickDeaths: number;
  /** Time for which the start has been delayed. */
  readonly heldMs: number;
  /** Other running members. Without one, no promotion is possible. */
  readonly liveOthers: number;
  /** Whether the database failover is running. */
  readonly hasFailover: boolean;
  /** Known duration of the primary in the record. */
  readonly primaryForMs: number;
  /** Time after a promotion in which a clone would compete with the recovery of the shop for disk and CPU. */
  readonly cloneAfterMs: number;
  /** True if every member is known to have no data. Default: false. */
  readonly isEmptyEverywhere?: boolean;
}

/**
 * Action for a stopped server: `start` it with its data, `wait` and decide again, `clone` it from the primary first, or
 * `create` an empty database first. A shop that is known to have had data waits instead of `create`.
 */
export type Decision = 'start' | 'wait' | 'clone' | 'create';

export function decideStart(situation: Situation): Decision {
  const { member, record, folder, quickDeaths } = situation;
  if (member === record.primary) return decidePrimary(situation);
  if (isAwaited(member, record, folder)) return 'start';
  const isUsable =
    folder.exists && !mustBeReplaced(member, record, folder) && quickDeaths < quickDeathsBeforeClone;
  if (isUsable) return 'start';
  return isTimeToClone(situation) ? 'clone' : 'wait';
}

/** A primary without another replica may reject writes until this replica starts, so then the clone does not wait. */
function isTimeToClone({ record, liveOthers, primaryForMs, cloneAfterMs }: Situation): boolean {
  const otherReplicas = liveOthers - 1;
  return record.epoch === 1 || otherReplicas < 1 || primaryForMs >= cloneAfterMs;
}

function decidePrimary({ record, folder, ...situation }: Situation): Decision {
  if (!folder.exists) {
    const isNew = isNewCluster(record) && situation.liveOthers === 0;
    // Otherwise the data of the primary is lost. After the promotion of a replica, this server is cloned.
    return isNew || situation.isEmptyEverywhere === true ? 'create' : 'wait';
  }
  // A promotion is in progress, and requires a running server.
  if (folder.isStandby) return 'start';
  // In a synchronous mode a new primary takes no writes without a replica. A restart is then faster than a promotion,
  // after which this server would have to be cloned first.
  const minOthers = record.synchronous === 'none' ? 1 : 2;
  const mayBeReplaced =
    situation.hasCrashed &&
    situation.hasFailover &&
    record.mode === 'hot' &&
    record.phase !== 'stuck' &&
    protectionOf(record) !== 'primary-only' &&
    situation.liveOthers >= minOthers;
  return mayBeReplaced && situation.heldMs < holdBackMs ? 'wait' : 'start';
}

/** True if the record shows no sign that a server has had data. */
export function isNewCluster(record: Pick<Memory, 'epoch' | 'synchronousReplicas'>): boolean {
  return record.epoch === 1 && record.synchronousReplicas.length === 0;
}

/**
 * Whether a server must be stopped and cloned: a clone was requested, or the server is a former primary, whose log may
 * contain entries that the current primary lacks.
 */
export function mustBeReplaced(member: string, record: Memory, folder: FolderState): boolean {
  if (member === record.primary || !folder.exists || isAwaited(member, record, folder)) return false;
  return !folder.isStandby || (record.cloneOrders[member] ?? 0) > folder.executedCloneOrder;
}

/** Whether a forced promotion has passed the server over, so that its data must be kept beside its clone. */
export function mustBeSetAside(member: string, record: Memory, folder: FolderState): boolean {
  return (record.setAsideOrders?.[member] ?? 0) > folder.executedCloneOrder;
}

/**
 * True if there is no primary to clone, and a promotion must hear this replica first. The replica may have the only copy
 * of an acknowledged write, so it runs with its data even if it is due for a clone.
 */
function isAwaited(member: string, record: Memory, folder: FolderState): boolean {
  if (record.phase !== 'stuck' || !record.synchronousReplicas.includes(member)) return false;
  return folder.exists && folder.isStandby && !mustBeSetAside(member, record, folder);
}
