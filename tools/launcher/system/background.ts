import { writeFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

import { errorCode } from '#client/error-code.js';
import { childrenOf } from './process-table.js';

/** Niceness of background processes. They get a third of the CPU time of the others if both need it. */
const niceness = 5;
const lookEveryMs = 1_000;

/**
 * Processes with a lower priority. Child processes inherit their niceness. On Linux, the scheduler may
 * distribute the CPU time over sessions (sched(7), "The autogroup feature"). Niceness then applies only
 * within a session, and each session has its own value. New sessions, such as those of PostgreSQL's
 * connections, begin without one, so the sessions are searched repeatedly.
 */
export class Background {
  private readonly leaders = new Set<number>();
  private readonly told = new Set<number>();
  private timer: NodeJS.Timeout | undefined;

  /** @param pid leader of a new session */
  add(pid: number): void {
    try {
      setPriority(pid, Math.min(constants.priority.PRIORITY_LOW, getPriority() + niceness));
    } catch {
      // The process has already ended.
      return;
    }
    this.leaders.add(pid);
    if (this.lowerSessionPriority(pid))
      this.timer ??= setInterval(() => this.lowerPriorities(), lookEveryMs).unref();
  }

  remove(pid: number): void {
    this.leaders.delete(pid);
    if (this.leaders.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private lowerPriorities(): void {
    const present = [...this.leaders].flatMap((leader) => [leader, ...childrenOf(leader)]);
    for (const pid of this.told) if (!present.includes(pid)) this.told.delete(pid);
    for (const pid of present) if (!this.told.has(pid)) this.lowerSessionPriority(pid);
  }

  /** @returns whether the system distributes CPU time over sessions */
  private lowerSessionPriority(pid: number): boolean {
    try {
      writeFileSync(`/proc/${pid}/autogroup`, String(niceness), { flag: 'r+' });
    } catch (error) {
      // EAGAIN: an ordinary user may change one session every 100 ms. The next search repeats the change.
      return errorCode(error) === 'EAGAIN';
    }
    this.told.add(pid);
    return true;
  }
}
