import { splitCanaries } from '../balancing/target.js';
import type { MemberState } from './member-view.js';

/** Fields that decide whether a member gets requests. */
export interface Usable {
  readonly state: MemberState;
  readonly draining: boolean;
  /** It fails requests that others serve. */
  readonly ejected?: boolean | undefined;
  /** Set only for a canary: the percentage of its service's requests that all canaries get together. */
  readonly canaryPercent?: number | undefined;
}

/**
 * Members of a service that get requests. Dead members are excluded only while enough others remain. If more
 * are missing, a wrong detector is more likely than so many failures, and the remaining members could not
 * serve the whole load ("panic threshold" in Envoy).
 *
 * Canaries do not count for that threshold, because a new version may well crash on all of its instances. A canary gets
 * requests only while it is alive, and it gets all requests while no stable member is left.
 *
 * @param keepShare 0 to 1: minimal share of the members that stay in traffic
 */
export function usableMembers<Member extends Usable>(
  members: readonly Member[],
  keepShare: number,
): readonly Member[] {
  const { stable, canaries } = splitCanaries(members);
  const healthy = canaries.filter((one) => one.state === 'alive' && !one.draining && one.ejected !== true);
  const hasStable = stable.some((one) => ['alive', 'suspect'].includes(one.state) && !one.draining);
  if (healthy.length > 0 && !hasStable) return healthy;
  return [...aboveThreshold(stable.length > 0 ? stable : canaries, keepShare), ...healthy];
}

function aboveThreshold<Member extends Usable>(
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
