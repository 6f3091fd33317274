/** The meaning of `Memory.synchronousReplicas`, and its changes outside of the routine of `SynchronousSet`. */
import type { Memory, SynchronousMode } from './cluster.js';

type Guarded = Pick<Memory, 'primary' | 'synchronous' | 'synchronousReplicas'>;

/** Says which servers have the acknowledged writes that a promotion must keep. */
export type Protection =
  /** The mode is `none`, and the list is empty. Any replica may be promoted, and may lack writes. */
  | 'unprotected'
  /**
   * The list contains the primary, in any mode, so no replica may be promoted. This begins with a promotion, with a
   * synchronous mode, or with a time in which the primary may have run alone. It ends when a replica has caught up.
   */
  | 'primary-only'
  /** The mode is synchronous, and each commit waits for any one of the listed replicas. A promotion must hear them all. */
  | 'synchronous'
  /**
   * The mode is `none`, and the listed replicas have the writes of an earlier protection. A promotion must hear them
   * all. This ends when every replica has those writes.
   */
  | 'winding-down';

export function protectionOf({ primary, synchronous, synchronousReplicas }: Guarded): Protection {
  if (synchronousReplicas.includes(primary)) return 'primary-only';
  if (synchronous !== 'none') return 'synchronous';
  return synchronousReplicas.length === 0 ? 'unprotected' : 'winding-down';
}

/** Returns the list for `primary-only`. The replicas stay in it, because the primary's setting may still name them. */
export function relyOnPrimary({ primary, synchronousReplicas }: Omit<Guarded, 'synchronous'>): string[] {
  return [...new Set([primary, ...synchronousReplicas])];
}

/** Returns the list after the choice of a new primary, which may be the only server with all acknowledged writes. */
export function afterPromotion(memory: Guarded, primary: string): string[] {
  return protectionOf(memory) === 'unprotected' ? [] : [primary];
}

/**
 * Returns the change of the record that selects a mode. When a synchronous mode is turned on, only the primary is certain
 * to have all acknowledged writes.
 */
export function selectMode(
  memory: Guarded,
  synchronous: SynchronousMode,
): { synchronous: SynchronousMode; synchronousReplicas: string[] } {
  const isTurnedOn = memory.synchronous === 'none' && synchronous !== 'none';
  return {
    synchronous,
    synchronousReplicas: isTurnedOn ? relyOnPrimary(memory) : [...memory.synchronousReplicas],
  };
}

/** Returns the list for a record that was lost. Any replica may have confirmed a commit, so a promotion must hear all. */
export function assumeSet(
  synchronous: SynchronousMode,
  members: readonly string[],
  primary: string,
): string[] {
  return synchronous === 'none' ? [] : members.filter((name) => name !== primary);
}
