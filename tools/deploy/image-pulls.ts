// A pod's status does not tell a pull from a missing volume, and shows the last failure while the kubelet tries again. So the
// state of a pull comes from the pod's events.
import type { PodState } from './rollout-state.js';

export interface PodEvent {
  readonly involvedObject: { readonly uid?: string };
  readonly reason: string;
  readonly message?: string;
  /** How often the event has occurred. */
  readonly count?: number;
}

export interface Pull {
  readonly isRunning: boolean;
  readonly failures: number;
  /** True if the pod has so many events that Kubernetes drops further ones. The other two fields may then be out of date. */
  readonly isMuted: boolean;
}

/** After this many events of one pod, the kubelet of Kubernetes 1.30 and 1.31 reports only one in five minutes. */
const maxReportedEvents = 25;

/** True for the problems that end when a further pull succeeds. */
export const isPullProblem = (problem: string | undefined): boolean =>
  problem === 'ErrImagePull' || problem === 'ImagePullBackOff';

export const mayPull = ({ isCreating, problem }: PodState): boolean => isCreating || isPullProblem(problem);

export function pullOf(pod: PodState, events: readonly PodEvent[]): Pull {
  const own = mayPull(pod) ? events.filter(({ involvedObject }) => involvedObject.uid === pod.uid) : [];
  const countOf = (matches: (event: PodEvent) => boolean): number =>
    own.filter(matches).reduce((sum, { count = 1 }) => sum + count, 0);
  const failures = countOf(({ message }) => message?.startsWith('Failed to pull image') === true);
  const isMuted = countOf(() => true) >= maxReportedEvents;
  return { isRunning: countOf(({ reason }) => reason === 'Pulling') > failures, failures, isMuted };
}
