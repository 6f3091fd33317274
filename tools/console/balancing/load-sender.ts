import { randomUUID } from 'node:crypto';
import type { FrontDoorClient } from '#client/front-door-client.js';
import type { LiveLoad } from '#contract/console/balancing.js';
import { noLatencies, recordLatency } from '#contract/console/latencies.js';
import { hasClientAddresses } from '#load/client-addresses.js';
import { reachTarget, requireTarget } from '#load/load-target.js';
import { newPicker } from '#load/schedule/request-mix.js';
import { prepareVisitors } from '#load/shop-visitors.js';
import { ConnectionPool, type PoolEvents, type PoolPlan } from '#load/wire/connection-pool.js';
import { RequestWriter } from '#load/wire/request-writer.js';
import type { Tally } from './tally.js';

/** The clients and the timeout are the defaults of an experiment, so that a saved file sends the same load. */
const clients = 16;
const timeoutMs = 5_000;
/** Only orders need accounts, and each account costs the shop two password hashes. */
const accounts = 2;
const maxConnectionsPerClient = 32;
const tickMs = 5;
/** After a longer stall of the console, such as a laptop's sleep, the missed requests are left out. */
const maxBacklogMs = 1_000;
const pick = newPicker({ weights: [1], clients }, 1);

/** An open load whose rate can change while it runs. The latency of a request counts from its scheduled time. */
export class LoadSender {
  private readonly pool: ConnectionPool;
  private readonly timer = setInterval(() => this.sendDue(), tickMs);
  private ended = { latencies: noLatencies(), failed: 0 };
  private nextDueMs = performance.now();
  private sent = 0;

  private constructor(
    public load: LiveLoad,
    plan: PoolPlan,
    writer: RequestWriter,
  ) {
    const countFailure = (): void => void (this.ended.failed += 1);
    const events: PoolEvents = {
      onSent: () => undefined,
      onRetry: () => undefined,
      onLoss: countFailure,
      onAnswer: ({ dueMs }, { status }, doneMs) =>
        status < 500 ? recordLatency(this.ended.latencies, doneMs - dueMs) : countFailure(),
    };
    this.pool = new ConnectionPool(
      plan,
      (request) => writer.render(request),
      events,
      () => performance.now(),
    );
  }

  static async start(frontDoor: FrontDoorClient, load: LiveLoad): Promise<LoadSender> {
    // The console has the admin token of this shop, which proves the permission.
    const target = await reachTarget(requireTarget(frontDoor.url, true));
    const visitors = await prepareVisitors(frontDoor, [{ scenario: load.scenario, weight: 1 }], accounts);
    const limits = Array.from({ length: clients }, () => maxConnectionsPerClient);
    const sharesAddress = !(await hasClientAddresses(target.host, clients));
    const plan = { host: target.host, ports: [target.port], limits, timeoutMs, sharesAddress };
    const writer = new RequestWriter({ ...target, ...visitors, clients, keyPrefix: randomUUID() });
    return new LoadSender(load, plan, writer);
  }

  /** Returns the requests that have ended since the previous call. */
  take(): Pick<Tally, 'latencies' | 'failed'> {
    this.pool.sweep();
    const { ended } = this;
    this.ended = { latencies: noLatencies(), failed: 0 };
    return ended;
  }

  stop(): void {
    clearInterval(this.timer);
    this.pool.close();
  }

  private sendDue(): void {
    const nowMs = performance.now();
    this.nextDueMs = Math.max(this.nextDueMs, nowMs - maxBacklogMs);
    // A request leaves up to a tick early, so that the timer adds nothing to its latency.
    for (; this.nextDueMs < nowMs + tickMs; this.nextDueMs += 1_000 / this.load.rate) {
      const number = this.sent++;
      const dueMs = Math.min(nowMs, this.nextDueMs);
      const times = { dueMs, startMs: dueMs, takenUpMs: nowMs, sentMs: NaN };
      this.pool.submit({ number, ...pick(number), ...times, earlier: [], isRetry: false });
    }
  }
}
