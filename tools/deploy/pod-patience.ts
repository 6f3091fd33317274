// Decides how long a deploy waits for pods. It has no clock of its own.
import { isPullProblem, type Pull } from './image-pulls.js';
import type { PodState } from './rollout-state.js';

/** The time for all pods, from the start or from the end of the last pull. */
export const timeoutMinutes = 15;
/** A pull that takes longer no longer extends the wait. Kubernetes keeps its event for an hour. */
const maxPullMs = 60 * 60_000;
/** After its first problem, a pod has this many restarts and this much time to become ready. */
const maxRestarts = 3;
const maxProblemMs = 120_000;
/** A registry can fail for a moment, and the kubelet tries again. Its fourth attempt comes after about 70 s. */
const maxPullFailures = 4;
/** While one workload is replaced, the rest of the shop runs, so a new pod has no reason to crash more often. */
const maxRestartsInTurn = 2;
/** The longest pause of a kubelet before it restarts a container. */
const maxBackOffMs = 300_000;

export class PodPatience {
  private readonly firstProblems = new Map<string, { restarts: number; atMs: number }>();
  /** By pod: when its events were first seen to be muted. */
  private readonly mutedAtMs = new Map<string, number>();
  private pullSeenAtMs = Number.NEGATIVE_INFINITY;

  /** @param isInTurn true if only one workload is being replaced */
  constructor(
    private readonly startedAtMs: number,
    private readonly isInTurn: boolean,
  ) {}

  /** Call this while a node pulls an image, or waits to try again. The pods that crash meanwhile may only lack the server of that image. */
  notePull(nowMs: number): void {
    if (nowMs - this.startedAtMs < maxPullMs) this.pullSeenAtMs = nowMs;
  }

  isOver(nowMs: number): boolean {
    return nowMs > Math.max(this.startedAtMs, this.pullSeenAtMs) + timeoutMinutes * 60_000;
  }

  isBroken({ uid, state, problem, restarts }: PodState, nowMs: number, pull: Pull): boolean {
    if (state !== 'starting' || problem === undefined) return false;
    if (isPullProblem(problem)) return this.cannotPull(uid, nowMs, pull);
    if (this.isInTurn && restarts >= maxRestartsInTurn) return true;
    const known = this.firstProblems.get(uid);
    const mayLackServer =
      !this.isInTurn && /^(CrashLoopBackOff|Error)$/.test(problem) && this.pullSeenAtMs === nowMs;
    // Such a pod may start its next attempt only after the longest pause.
    const first = mayLackServer
      ? { restarts, atMs: nowMs + maxBackOffMs }
      : (known ?? { restarts, atMs: nowMs });
    this.firstProblems.set(uid, first);
    return restarts - first.restarts >= maxRestarts || nowMs - first.atMs > maxProblemMs;
  }

  private cannotPull(uid: string, nowMs: number, { isRunning, failures, isMuted }: Pull): boolean {
    if (!isRunning && failures >= maxPullFailures) return true;
    if (!isMuted) return false;
    // Further failures are not reported, so the time counts instead.
    const sinceMs = this.mutedAtMs.get(uid) ?? nowMs;
    this.mutedAtMs.set(uid, sinceMs);
    return nowMs - sinceMs > maxBackOffMs;
  }
}
