import type { Failpoint } from '#protocols/commit/failpoints.js';
import type { Fault as WireFault } from '#generated/tristate/control/v1/control.js';
import type { Logger } from '../logging/logger.js';
import type { Metrics } from '../metrics/metrics.js';
import type { Trace } from '../trace/trace.js';
import { InjectedFault, type Failpoints, type Hit, type Occasion } from './failpoints.js';
import { checkFault, faultLimits, type Fault } from '#contract/faults/fault.js';
import { ownProcess, type OwnProcess } from './own-process.js';

/**
 * Called each time a fault is triggered. The promise resolves when the control plane has acknowledged the report, or at
 * once if the control plane is not connected.
 */
export type HitReporter = (fault: Fault, gid: string, atUs: number, mustArrive: boolean) => Promise<void>;

interface Armed {
  readonly fault: Fault;
  readonly endsAtMs: number;
  /** How often a matching request has reached the failpoint. */
  reached: number;
  acted: number;
  /** Ends the delays that this fault causes. */
  readonly ended: AbortController;
}

interface ActiveFaultsOptions {
  readonly trace: Trace;
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** From 0 to below 1. */
  readonly random?: () => number;
  /** Monotonic. */
  readonly nowMs?: () => number;
  readonly process?: OwnProcess;
}

/** The faults of one process. Without faults, a failpoint costs one lookup in an empty map. */
export class ActiveFaults implements Failpoints {
  private readonly byPoint = new Map<Failpoint, Armed[]>();
  private expiry: NodeJS.Timeout | undefined;
  private report: HitReporter = () => Promise.resolve();
  private readonly random: () => number;
  private readonly nowMs: () => number;
  private readonly process: OwnProcess;

  constructor(private readonly options: ActiveFaultsOptions) {
    this.random = options.random ?? Math.random;
    this.nowMs = options.nowMs ?? (() => performance.now());
    this.process = options.process ?? ownProcess;
  }

  reportTo(report: HitReporter): void {
    this.report = report;
  }

  /**
   * Replaces the whole set of faults. Faults that were active before keep their counts. Invalid ones are
   * omitted.
   */
  replace(faults: readonly WireFault[]): void {
    const before = new Map([...this.byPoint.values()].flat().map((armed) => [armed.fault.id, armed]));
    this.byPoint.clear();
    for (const wire of faults.slice(0, faultLimits.maxFaults)) {
      const fault = checkFault(wire);
      if (typeof fault === 'string') {
        this.options.logger.warn({ fault: wire.id }, `a fault was not taken over: ${fault}`);
        continue;
      }
      const known = before.get(fault.id);
      before.delete(fault.id);
      this.arm(fault, known);
    }
    for (const armed of before.values()) if (!isUsedUp(armed)) armed.ended.abort();
    this.scheduleExpiry();
  }

  clear(): void {
    this.replace([]);
  }

  get size(): number {
    return [...this.byPoint.values()].reduce((sum, armed) => sum + armed.length, 0);
  }

  hit(point: Failpoint, occasion: Occasion): Promise<Hit> | undefined {
    const armed = this.byPoint.get(point);
    if (armed === undefined) return undefined;
    const acting = armed.filter((one) => this.acts(one, occasion));
    return acting.length === 0 ? undefined : this.act(acting, occasion);
  }

  private arm(fault: Fault, known: Armed | undefined): void {
    const endsAtMs = Math.min(this.nowMs() + fault.leftMs, known?.endsAtMs ?? Infinity);
    const armed: Armed = {
      fault,
      endsAtMs,
      reached: known?.reached ?? 0,
      acted: known?.acted ?? 0,
      ended: known?.ended ?? new AbortController(),
    };
    this.byPoint.getOrInsert(fault.point, []).push(armed);
  }

  /** Counts the occasion. @returns whether the fault acts on it */
  private acts(armed: Armed, { correlationId }: Occasion): boolean {
    const { fault } = armed;
    if (fault.correlationId !== '' && fault.correlationId !== correlationId) return false;
    if (this.nowMs() >= armed.endsAtMs) return false;
    armed.reached += 1;
    if (armed.reached < fault.nth) return false;
    if (fault.times > 0 && armed.acted >= fault.times) return false;
    if (fault.percent < 100 && this.random() * 100 >= fault.percent) return false;
    armed.acted += 1;
    return true;
  }

  private async act(acting: readonly Armed[], occasion: Occasion): Promise<Hit> {
    let result: Hit = 'go';
    for (const armed of acting) {
      const hit = await this.perform(armed, occasion);
      if (hit === 'drop' || result === 'go') result = hit;
    }
    return result;
  }

  private async perform(armed: Armed, { gid, correlationId }: Occasion): Promise<Hit> {
    const { fault } = armed;
    const { point, action } = fault;
    const atUs = this.options.trace.record(gid, correlationId, { kind: 'fault', point, action });
    this.options.metrics.faultsActed.inc({ point, action });
    this.options.logger.warn({ fault: fault.id, point, action, gid }, 'a fault acts');
    // A crashed or paused process cannot send anything, so the report must arrive before the fault takes effect.
    const mustArrive = action === 'crash' || action === 'pause';
    const told = this.report(fault, gid, atUs, mustArrive);
    switch (action) {
      case 'crash':
        await told;
        this.process.kill();
        return 'go';
      case 'pause':
        await told;
        this.process.pause(this.within(armed));
        return 'go';
      case 'delay':
        await delay(this.within(armed), armed.ended.signal);
        return 'go';
      case 'error':
        throw new InjectedFault(point);
      case 'drop-request':
      case 'drop-reply':
        return 'drop';
      case 'duplicate':
        return 'duplicate';
    }
  }

  /** A delay ends with its fault at the latest. */
  private within({ fault, endsAtMs }: Armed): number {
    return Math.max(1, Math.min(fault.durationMs, endsAtMs - this.nowMs()));
  }

  private scheduleExpiry(): void {
    clearTimeout(this.expiry);
    const ends = [...this.byPoint.values()].flat().map(({ endsAtMs }) => endsAtMs);
    if (ends.length === 0) return;
    this.expiry = setTimeout(() => this.expire(), Math.max(1, Math.min(...ends) - this.nowMs()));
    this.expiry.unref();
  }

  private expire(): void {
    for (const [point, armed] of this.byPoint) {
      const left = armed.filter(({ endsAtMs }) => endsAtMs > this.nowMs());
      for (const one of armed) if (!left.includes(one)) one.ended.abort();
      if (left.length === 0) this.byPoint.delete(point);
      else this.byPoint.set(point, left);
    }
    this.scheduleExpiry();
  }
}

/** The fault ended because it has acted `times` times. Its last delay continues. */
function isUsedUp({ fault: { times }, acted }: Armed): boolean {
  return times > 0 && acted >= times;
}

/** Waits for `durationMs`, or until the fault ends. */
function delay(durationMs: number, ended: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (ended.aborted) return resolve();
    const finish = (): void => {
      clearTimeout(timer);
      ended.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, durationMs);
    ended.addEventListener('abort', finish);
  });
}
