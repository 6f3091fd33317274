import type { ClosedLoop, WorkerPlan } from '../load-plan.js';
import { clientAt } from '../schedule/request-mix.js';
import type { ConnectionPool } from '../wire/connection-pool.js';
import type { ResponseHead } from '../wire/response-reader.js';
import type { TimedRequest } from '../wire/timed-request.js';
import type { Pacer } from './pacer.js';
import { newRequestMaker } from './request-source.js';

/** Pause after a refused connection. */
const pauseAfterLossMs = 10;

/**
 * Clients that send the next request as soon as they have a response. A rejected client waits as long as the response
 * says. Otherwise the rejections would take the CPU time that the server needs to end an overload.
 */
export class ClosedLoopRun {
  private readonly make: ReturnType<typeof newRequestMaker>;
  private next: number;
  /** The earliest time for a further request. Time that the clients have lost in a stall is not made up. */
  private nextFreeMs: number;

  constructor(
    private readonly plan: WorkerPlan,
    private readonly loop: ClosedLoop,
    private readonly pool: ConnectionPool,
    private readonly onDue: (request: TimedRequest) => void,
    private readonly pacer: Pacer,
  ) {
    this.make = newRequestMaker(plan);
    this.next = plan.worker;
    this.nextFreeMs = -plan.warmUpMs;
    for (let user = plan.worker; user < loop.connections; user += plan.workers)
      this.ask(clientAt(plan, user / loop.connections));
  }

  get isOver(): boolean {
    return this.pacer.now() >= this.plan.durationMs;
  }

  /** A client can send its next request. */
  answered({ client }: TimedRequest, { retryAfterMs }: ResponseHead): void {
    if (retryAfterMs === 0) this.ask(client);
    else setTimeout(() => this.ask(client), retryAfterMs);
  }

  lost({ client }: TimedRequest): void {
    setTimeout(() => this.ask(client), pauseAfterLossMs);
  }

  private ask(client: number): void {
    this.next += this.plan.workers;
    const atMs = Math.max(this.nextFreeMs, this.pacer.now());
    this.nextFreeMs = atMs + (1_000 * this.plan.workers) / (this.loop.maxRate ?? Infinity);
    this.send(client, this.next - this.plan.workers, atMs);
  }

  /** No request leaves before the warm-up begins, or before `maxRate` allows it. */
  private send(client: number, number: number, atMs: number): void {
    const nowMs = this.pacer.now();
    if (Math.max(nowMs, atMs) >= this.plan.durationMs) return;
    if (atMs > nowMs) return this.sendAfter(Math.ceil(atMs - nowMs), client, number, atMs);
    const request = { ...this.make(number, nowMs, nowMs), client };
    this.onDue(request);
    this.pool.submit(request);
  }

  /** A method of its own, because a closure in `send` would cost every request an allocation. */
  private sendAfter(waitMs: number, client: number, number: number, atMs: number): void {
    setTimeout(() => this.send(client, number, atMs), waitMs);
  }
}
