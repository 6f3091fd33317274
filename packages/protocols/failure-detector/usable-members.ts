import type { MemberState } from './member.js';

/** Fields that decide whether a member gets requests. */
export interface Usable {
  readonly state: MemberState;
  readonly draining: boolean;
  /** It fails requests that others serve. */
  readonly ejected?: boolean | undefined;
}

/**
 * Members of a service that get requests. Dead members are excluded only while enough others remain. If more
 * are missing, a wrong detector is more likely than so many failures, and the remaining members could not
 * serve the whole load ("panic threshold" in Envoy).
 *
 * @param keepShare 0 to 1: minimal share of the members that stay in traffic
 */
export function usableMembers<Member extends Usable>(
  members: readonly Member[],
  keepShare: number,
): readonly Member[] {
  // Members that leave or are drained do not indicate a wrong detector.
  const staying = members.filter(({ state, draining }) => state !== 'leaving' && !draining);
  if (staying.length === 0) return members;
  const living = staying.filter(({ state }) => state !== 'dead');
  const usable = living.length >= Math.max(1, keepShare * staying.length) ? living : staying;
  const serving = usable.filter(({ ejected }) => ejected !== true);
  return serving.length > 0 ? serving : usable;
}
