import type { OpenLoop, WorkerPlan } from '../load-plan.js';
import type { ConnectionPool } from '../wire/connection-pool.js';
import type { TimedRequest } from '../wire/timed-request.js';
import type { Pacer } from './pacer.js';
import { newRequestMaker, RunSchedule } from './request-source.js';

/**
 * Sends every request at its scheduled time, independent of earlier responses. A load tester that waits for
 * responses sends fewer requests to a slow server, and omits exactly the requests that would have been slow
 * (Tene, "How NOT to measure latency", 2015).
 */
export class OpenLoopRun {
  private readonly schedule: RunSchedule;
  private readonly make: ReturnType<typeof newRequestMaker>;
  private next: number;
  private nextDueMs: number;
  private isPumping = false;

  constructor(
    private readonly plan: WorkerPlan,
    loop: OpenLoop,
    private readonly pool: ConnectionPool,
    private readonly onDue: (request: TimedRequest) => void,
    private readonly pacer: Pacer,
  ) {
    this.schedule = new RunSchedule(loop, plan);
    this.make = newRequestMaker(plan);
    this.next = plan.worker;
    this.nextDueMs = this.schedule.dueMs(this.next);
    if (!this.isOver) pacer.wakeAt(this.nextDueMs, () => this.wake());
  }

  get isOver(): boolean {
    return this.nextDueMs === Infinity;
  }

  /** Sends all due requests. Each response also calls this, which is more precise than a timer. */
  pump(nowMs: number): void {
    // Sending can close a connection, which is reported synchronously.
    if (nowMs < this.nextDueMs || this.isPumping) return;
    this.isPumping = true;
    while (this.nextDueMs <= nowMs) {
      const request = this.make(this.next, this.nextDueMs, nowMs);
      this.onDue(request);
      this.pool.submit(request);
      this.next += this.plan.workers;
      this.nextDueMs = this.schedule.dueMs(this.next);
    }
    this.isPumping = false;
  }

  private wake(): void {
    this.pump(this.pacer.now());
    if (!this.isOver) this.pacer.wakeAt(this.nextDueMs, () => this.wake());
  }
}
