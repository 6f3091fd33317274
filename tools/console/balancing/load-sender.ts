import { randomUUID } from 'node:crypto';
import type { FrontDoorClient } from '#client/front-door-client.js';
import type { LiveLoad } from '#contract/console/balancing.js';
import { isServed, noLatencies, recordLatency } from '#contract/console/latencies.js';
import { classify } from '#contract/errors/outcome.js';
import { disturbanceLimits } from '#contract/faults/disturbance.js';
import { hasClientAddresses } from '#load/client-addresses.js';
import type { LoadPlan } from '#load/load-plan.js';
import { LoadRun } from '#load/load-run.js';
import { reachTarget, requireTarget } from '#load/load-target.js';
import { prepareVisitors } from '#load/shop-visitors.js';
import type { Tally } from './tally.js';

/** The clients and the timeout are the defaults of an experiment, so that a saved file sends the same load. */
const clients = 16;
const fixed = { clients, timeoutMs: 5_000, durationMs: disturbanceLimits.maxForMs, warmUpMs: 0, seed: 1 };
/** Only orders need accounts, and each account costs the shop two password hashes. */
const accounts = 2;
const connections = 32 * clients;

type Requests = Pick<LoadPlan, 'host' | 'port' | 'kinds' | 'sharesAddress'>;

/** The load tester's open loop, in the console's own process, so that a new rate applies at once. */
export class LoadSender {
  private run: LoadRun | undefined;
  private ended = { latencies: noLatencies(), failed: 0 };

  private constructor(
    public load: LiveLoad,
    private readonly requests: Requests,
  ) {
    this.setRate(load.rate);
  }

  static async start(frontDoor: FrontDoorClient, load: LiveLoad): Promise<LoadSender> {
    // The console has the admin token of this shop, which proves the permission.
    const target = await reachTarget(requireTarget(frontDoor.url, true));
    const visitors = await prepareVisitors(frontDoor, [{ scenario: load.scenario, weight: 1 }], accounts);
    const sharesAddress = !(await hasClientAddresses(target.host, clients));
    return new LoadSender(load, { ...target, ...visitors, sharesAddress });
  }

  /** Begins a new run. The requests that are in flight at this moment are not counted. */
  setRate(rate: number): void {
    this.stop();
    this.load = { ...this.load, rate };
    const loop = { kind: 'open', shape: { kind: 'constant', rate }, connections } as const;
    const beginsAtEpochMs = performance.timeOrigin + performance.now();
    const worker = { workers: 1, worker: 0, keyPrefix: randomUUID(), beginsAtEpochMs };
    const lost = (): void => void (this.ended.failed += 1);
    this.run = new LoadRun(
      { ...this.requests, ...fixed, ...worker, loop },
      {
        answered: ({ dueMs }, head, _, doneMs) => {
          if (!isServed(classify(head))) return lost();
          recordLatency(this.ended.latencies, doneMs - dueMs);
        },
        lost,
      },
    );
  }

  /** Returns the requests that have ended since the previous call. */
  take(): Pick<Tally, 'latencies' | 'failed'> {
    // The recorder keeps histograms for each second until they are taken.
    this.run?.recorder.takeReports();
    const { ended } = this;
    this.ended = { latencies: noLatencies(), failed: 0 };
    return ended;
  }

  stop(): void {
    this.run?.stop();
  }
}
