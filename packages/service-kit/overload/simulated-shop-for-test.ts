import { seededRandom } from '#protocols/seeded-random.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission, tickMs, type RequestKind } from './admission.js';
import type { Machine } from './machine.js';

/** CPU time at speed 1. */
const costMs = { order: 2, read: 0.4, rejection: 0.04 };
const heartbeatMs = 200;
const busyWindowMs = 100;

/** A rate is a share of what the machine can do if it does nothing else. A client waits for each response. */
export interface Demand {
  readonly rate?: number;
  readonly clients?: number;
  /** Time for which each request waits for another service, without CPU time. */
  readonly remoteMs?: number;
}

export interface Outcome {
  /** Share of the machine's capacity that went to responses within a second. */
  readonly goodput: number;
  /** Shares of the requests that have ended. */
  readonly inTime: number;
  readonly rejected: number;
}

interface Job {
  leftMs: number;
  readonly end: () => void;
}

/** A process with the real `Admission`. It gives its CPU time to one request after the other. */
class Instance {
  readonly jobs: Job[] = [];
  readonly remote: { readonly untilMs: number; readonly job: Job }[] = [];
  counts = { inTime: 0, late: 0, rejected: 0 };
  open = 0;

  constructor(
    readonly kind: RequestKind,
    readonly admission: Admission,
    private readonly shop: SimulatedShop,
  ) {}

  send(remoteMs: number): void {
    const { kind, admission, shop } = this;
    const sentAtMs = shop.nowMs();
    const end = (how: keyof Instance['counts']): void => {
      this.counts[how] += 1;
      this.open -= 1;
      admission.release(kind, ticket);
    };
    const work = {
      leftMs: shop.drawCostMs(kind),
      end: () => end(shop.nowMs() - sentAtMs <= 1_000 ? 'inTime' : 'late'),
    };
    this.open += 1;
    const ticket = admission.enter(kind, {
      mayBeStale: false,
      start: () => this.remote.push({ untilMs: shop.nowMs() + remoteMs, job: work }),
      reject: () => this.jobs.push({ leftMs: shop.drawCostMs('rejection'), end: () => end('rejected') }),
    });
  }

  /** @returns the CPU time that is left */
  compute(cpuMs: number): number {
    const { jobs, remote } = this;
    while (remote[0] !== undefined && remote[0].untilMs <= this.shop.nowMs()) jobs.push(remote.shift()!.job);
    for (let job = jobs[0]; job !== undefined && cpuMs > 0; job = jobs[0]) {
      const usedMs = Math.min(cpuMs, job.leftMs);
      cpuMs -= usedMs;
      job.leftMs -= usedMs;
      if (job.leftMs === 0) jobs.shift()?.end();
    }
    return cpuMs;
  }
}

/** An instance for orders and an instance for reads, which share one core fairly, in steps of 1 ms of virtual time. */
export class SimulatedShop implements Machine {
  readonly instances: Record<RequestKind, Instance>;
  sheds = true;
  private readonly random: () => number;
  private timeMs = 0;
  private planned: (() => void)[] = [];
  private idleMs = 0;
  private wasBusy = false;
  private reportsOverload = false;

  constructor(
    seed: number,
    private readonly speed: number,
  ) {
    this.random = seededRandom(seed);
    const start = (kind: RequestKind): Instance => {
      const admission = new Admission({
        config: { ordersInFlight: 72, readsInFlight: 96 },
        orderDeadlineMs: 2_000,
        settings: this,
        metrics: new Metrics({ service: kind, process: kind }),
        areOrdersOverloaded: () => this.reportsOverload,
        machine: this,
      });
      return new Instance(kind, admission, this);
    };
    this.instances = { order: start('order'), read: start('read') };
  }

  nowMs(): number {
    return this.timeMs;
  }

  soon(work: () => void): void {
    this.planned.push(work);
  }

  isCpuBusy(): boolean {
    return this.wasBusy;
  }

  drawCostMs(what: keyof typeof costMs): number {
    return ((0.5 + this.random()) * costMs[what]) / this.speed;
  }

  run(seconds: number, demands: Partial<Record<RequestKind, Demand>>): Record<RequestKind, Outcome> {
    const all = Object.values(this.instances);
    for (const instance of all) instance.counts = { inTime: 0, late: 0, rejected: 0 };
    for (let step = 0; step < seconds * 1_000; step += 1) {
      for (const instance of all) this.offer(instance, demands[instance.kind] ?? {});
      this.step();
    }
    const outcomeOf = ({ kind, counts: { inTime, late, rejected } }: Instance): Outcome => {
      const ended = Math.max(1, inTime + late + rejected);
      const goodput = (inTime * costMs[kind]) / this.speed / (seconds * 1_000);
      return { goodput, inTime: inTime / ended, rejected: rejected / ended };
    };
    return { order: outcomeOf(this.instances.order), read: outcomeOf(this.instances.read) };
  }

  private offer(instance: Instance, { rate = 0, clients = 0, remoteMs = 0 }: Demand): void {
    const arrivals = Math.floor((rate * this.speed) / costMs[instance.kind] + this.random());
    for (let count = Math.max(arrivals, clients - instance.open); count > 0; count -= 1)
      instance.send(remoteMs);
  }

  private step(): void {
    const { order, read } = this.instances;
    for (const work of this.planned.splice(0)) work();
    this.idleMs += order.compute(read.compute(0.5 + order.compute(0.5)));
    this.timeMs += 1;
    if (this.timeMs % busyWindowMs === 0) {
      this.wasBusy = this.idleMs <= busyWindowMs / 10;
      this.idleMs = 0;
    }
    if (this.timeMs % tickMs === 0) for (const { admission } of [order, read]) admission.tick(0);
    if (this.timeMs % heartbeatMs === 0) this.reportsOverload = order.admission.isOverloaded;
  }
}
