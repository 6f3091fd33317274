import { isBeyondHelp, type Seen } from './cluster.js';
import { timings } from './timings.js';

/** A replica that must be cloned. */
export interface Stray {
  readonly name: string;
  readonly why: string;
}

class Course {
  /** Start of the time in which the replica's log has not fitted the primary's log. */
  divergedSinceMs: number | undefined;
  /** Highest position that the replica has shown in this epoch. */
  furthest = -1n;
  /** Time since its last progress in which the replica was running, beside a working primary. */
  stalledMs = 0;
  rejectedAtMs = Number.NEGATIVE_INFINITY;
  clonedAtMs = Number.NEGATIVE_INFINITY;
  /** Clone orders since the replica last followed. Each doubles its time, so that even a very slow start can finish. */
  futileClones = 0;
}

/**
 * Finds the replicas that must be cloned: those whose log does not fit the primary's log, and those that run without
 * progress for any reason. A server that does not respond is left alone, because it may be only paused or cut off.
 */
export class StrayReplicas {
  private readonly courses: ReadonlyMap<string, Course>;
  private checkedAtMs: number | undefined;

  constructor(members: readonly string[]) {
    this.courses = new Map(members.map((name) => [name, new Course()]));
  }

  /** Reports that the server runs, but has answered with an error, as it does until its start is complete. */
  rejected(name: string, nowMs: number): void {
    const course = this.courses.get(name);
    if (course !== undefined) course.rejectedAtMs = nowMs;
  }

  cloneOrdered(name: string, nowMs: number): void {
    const course = this.courses.get(name);
    if (course === undefined) return;
    course.clonedAtMs = nowMs;
    course.stalledMs = 0;
    course.futileClones += 1;
  }

  /** Positions of different epochs are not comparable. */
  beginEpoch(): void {
    for (const course of this.courses.values()) {
      course.divergedSinceMs = undefined;
      course.furthest = -1n;
      course.stalledMs = 0;
    }
  }

  /**
   * Call this only while `primary` may hold the lease. Its log then has every acknowledged write that a clone must keep.
   *
   * @param fresh the current responses of the members
   * @param isOverloaded true if a lack of CPU time can explain a lack of progress
   */
  find(primary: Seen, fresh: readonly Seen[], nowMs: number, isOverloaded: boolean): Stray | undefined {
    const passedMs = isOverloaded ? 0 : Math.min(nowMs - (this.checkedAtMs ?? nowMs), timings.freshMs);
    this.checkedAtMs = nowMs;
    for (const [name, course] of this.courses) {
      const replica = fresh.find((seen) => seen.name === name);
      if (name === primary.name || replica?.recovering === false) continue;
      const isAttached = primary.sending.attached.some((one) => one.name === name);
      if (replica !== undefined) follow(course, replica, primary, nowMs, passedMs);
      else if (isAttached) course.stalledMs = 0;
      else if (nowMs - course.rejectedAtMs <= timings.freshMs) course.stalledMs += passedMs;
      else continue;
      if (nowMs - course.clonedAtMs < timings.cloneMs) continue;
      if (replica !== undefined && nowMs - (course.divergedSinceMs ?? nowMs) >= timings.strayMs)
        return { name, why: `${name} cannot follow the primary` };
      if (course.stalledMs >= timings.stallMs * 2 ** course.futileClones)
        return { name, why: `${name} makes no progress` };
    }
    return undefined;
  }
}

function follow(course: Course, replica: Seen, primary: Seen, nowMs: number, passedMs: number): void {
  // A replica whose replay is delayed on purpose only has to receive the log.
  const position = (replica.delayMs ?? 0) > 0 ? replica.lsn : (replica.replayed ?? replica.lsn);
  // A diverged replica streams for a moment at each new attempt, without any progress.
  const isFutile =
    !replica.streaming || (course.divergedSinceMs !== undefined && position <= course.furthest);
  const hasDiverged = isFutile && isBeyondHelp(replica, primary);
  course.divergedSinceMs = hasDiverged ? (course.divergedSinceMs ?? nowMs) : undefined;
  if (position <= course.furthest && position < primary.lsn) {
    course.stalledMs += passedMs;
    return;
  }
  course.furthest = position;
  course.stalledMs = 0;
  if (replica.streaming) course.futileClones = 0;
}
