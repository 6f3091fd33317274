import { v7 as uuidv7 } from 'uuid';
import type { z } from 'zod';
import type { Fault as WireFault } from '#generated/tristate/control/v1/control.js';
import type { faultSchema, newFaultSchema } from '#contract/control/fault-schemas.js';
import { builtInDeclarations, participantsOf, type Declarations } from '#contract/declarations.js';
import { defaultDurationMs, faultLimits, isFaultAction, serviceOf } from '#contract/faults/fault.js';
import {
  actionsAt,
  failpointsOf,
  faultActions,
  hasFormOfFailpoint,
  type Failpoint,
  type FaultAction,
} from '#protocols/commit/failpoints.js';
import type { AuditEntry, AuditLog } from './audit-log.js';
import type { Target } from './targets.js';

/** A requested fault, before validation of its failpoint, action and process. */
export type FaultRequest = z.output<typeof newFaultSchema>;

/** A fault as returned by the API. Without `times`, it has no limit. */
export type FaultView = z.output<typeof faultSchema> & { readonly point: Failpoint };

export type WhyEnded = 'time-is-up' | 'acted-often-enough' | 'removed';
export type EndedFault = FaultView & { readonly ended: WhyEnded };

export type Added =
  | { result: 'added'; fault: FaultView }
  | { result: 'refused'; code: FaultRefusal; detail: string };

export type FaultRefusal =
  | 'no-failpoints-here'
  | 'unknown-failpoint'
  | 'unknown-action'
  | 'action-not-possible-here'
  | 'unknown-target'
  | 'limit-reached';

interface Held {
  readonly id: string;
  readonly point: Failpoint;
  readonly action: FaultAction;
  readonly processes: string[];
  readonly ttlMs: number;
  readonly endsAtMs: number;
  /** 0 for actions without a duration. */
  readonly durationMs: number;
  readonly percent: number;
  readonly nth: number;
  /** 0: no limit. */
  readonly times: number;
  readonly correlationId: string;
  readonly addedAt: string;
  acted: number;
  /**
   * Maps the name of a process to how often it has triggered the fault since its current stream opened. The process
   * also counts these triggers locally, so they are not subtracted from the limit that it is sent.
   */
  readonly actedHere: Map<string, number>;
}

/** Maximum number of ended faults to keep, so that an operator can still see how often they were triggered. */
const maxEnded = 100;

const everyHit = { percent: 100, nth: 1, times: 0 } as const;

interface InjectedFaultsOptions {
  readonly targets: readonly Target[];
  /** Absent: the built-in services. */
  readonly services?: Declarations;
  readonly audit: AuditLog;
  /** Called after each change, to inform the processes. */
  readonly changed: () => void;
  /** Monotonic. */
  readonly nowMs?: () => number;
}

/** All faults of the shop. They are in memory only, and end with the control plane. */
export class InjectedFaults {
  private readonly held = new Map<string, Held>();
  private ended: EndedFault[] = [];
  private expiry: NodeJS.Timeout | undefined;
  private readonly nowMs: () => number;

  constructor(private readonly options: InjectedFaultsOptions) {
    this.nowMs = options.nowMs ?? (() => performance.now());
  }

  /** The failpoints of this shop, with their actions. */
  points(): { point: Failpoint; actions: readonly FaultAction[] }[] {
    return this.servicesWithFailpoints()
      .filter((service) => this.options.targets.some((target) => target.service === service))
      .flatMap(failpointsOf)
      .map((point) => ({ point, actions: actionsAt(point) }));
  }

  private servicesWithFailpoints(): string[] {
    const { services = builtInDeclarations } = this.options;
    return ['coordinator', ...participantsOf(services)];
  }

  add(request: FaultRequest): Added {
    const checked = this.check(request);
    if ('code' in checked) return { result: 'refused', ...checked };
    const { point, action, processes } = checked;
    const { ttlMs, percent = everyHit.percent, nth = everyHit.nth, correlationId = '' } = request;
    const takesTime = action === 'delay' || action === 'pause';
    const fault: Held = {
      id: uuidv7(),
      point,
      action,
      processes,
      ttlMs,
      endsAtMs: this.nowMs() + ttlMs,
      durationMs: takesTime ? (request.durationMs ?? defaultDurationMs[action]) : 0,
      percent,
      nth,
      // A crash acts once by default. Otherwise the restarted process would crash again.
      times: request.times ?? (action === 'crash' ? 1 : everyHit.times),
      correlationId,
      addedAt: new Date().toISOString(),
      acted: 0,
      actedHere: new Map(),
    };
    this.held.set(fault.id, fault);
    const view = this.view(fault);
    this.options.audit.add('admin', 'fault-added', { ...view });
    this.update();
    return { result: 'added', fault: view };
  }

  list(): FaultView[] {
    this.endExpired();
    return [...this.held.values()].map((fault) => this.view(fault));
  }

  /** Latest first. */
  listEnded(): readonly EndedFault[] {
    return this.ended;
  }

  /** False if the fault does not exist. */
  remove(id: string): boolean {
    this.endExpired();
    const fault = this.held.get(id);
    if (fault === undefined) return false;
    this.end(fault, 'removed', 'admin');
    this.update();
    return true;
  }

  /** @returns the number of removed faults */
  removeAll(): number {
    this.endExpired();
    const faults = [...this.held.values()];
    for (const fault of faults) this.end(fault, 'removed', 'admin');
    if (faults.length > 0) this.update();
    return faults.length;
  }

  /** The current faults of one process. */
  faultsOf(process: string): WireFault[] {
    const now = this.nowMs();
    return [...this.held.values()]
      .filter(({ processes, endsAtMs }) => processes.includes(process) && endsAtMs > now)
      .map(({ id, point, action, endsAtMs, durationMs, percent, nth, correlationId, ...counts }) => ({
        id,
        point,
        action,
        leftMs: Math.ceil(endsAtMs - now),
        durationMs,
        percent,
        nth,
        correlationId,
        // Subtract only the triggers in other processes from the limit, because this process counts its own triggers.
        times: counts.times === 0 ? 0 : counts.times - counts.acted + (counts.actedHere.get(process) ?? 0),
      }));
  }

  /**
   * Counts a process's report that it has triggered a fault, and returns the fault. A fault that has ended in the
   * meantime is returned without counting. Returns undefined if the fault is unknown, or no longer kept in `ended`.
   */
  acted(process: string, id: string): { point: Failpoint; action: FaultAction } | undefined {
    const fault = this.held.get(id);
    if (fault === undefined) return this.ended.find((one) => one.id === id);
    fault.acted += 1;
    fault.actedHere.set(process, (fault.actedHere.get(process) ?? 0) + 1);
    if (fault.times > 0 && fault.acted >= fault.times) this.end(fault, 'acted-often-enough', 'control-plane');
    if (fault.times > 0) this.update();
    return fault;
  }

  /** The stream to a process broke. The process has lost its faults, and will count from 0. */
  detached(process: string): void {
    for (const { actedHere } of this.held.values()) actedHere.delete(process);
  }

  close(): void {
    clearTimeout(this.expiry);
  }

  private check(
    request: FaultRequest,
  ): { point: Failpoint; action: FaultAction; processes: string[] } | { code: FaultRefusal; detail: string } {
    const { targets } = this.options;
    const { point, action, process } = request;
    if (targets.length === 0)
      return { code: 'no-failpoints-here', detail: 'Start stage 10, where services send messages' };
    if (!hasFormOfFailpoint(point))
      return { code: 'unknown-failpoint', detail: `There is no failpoint ${point}` };
    const services = this.servicesWithFailpoints();
    if (!services.includes(serviceOf(point))) {
      const detail = `There is no failpoint ${point}: only ${services.join(', ')} have failpoints`;
      return { code: 'unknown-failpoint', detail };
    }
    if (!isFaultAction(action))
      return { code: 'unknown-action', detail: `${action} is none of ${faultActions.join(', ')}` };
    if (!actionsAt(point).includes(action)) {
      const detail = `At ${point} there can be ${actionsAt(point).join(', ')}`;
      return { code: 'action-not-possible-here', detail };
    }
    const reaching = targets.filter(({ service }) => service === serviceOf(point));
    const chosen = reaching.filter(
      ({ name, service }) => process === undefined || process === name || process === service,
    );
    if (chosen.length === 0) {
      const names = reaching.map(({ name }) => name).join(', ');
      return { code: 'unknown-target', detail: `${point} is reached by ${names || 'no process'}` };
    }
    this.endExpired();
    if (this.held.size >= faultLimits.maxFaults)
      return { code: 'limit-reached', detail: `${faultLimits.maxFaults} faults are there already` };
    return { point, action, processes: chosen.map(({ name }) => name) };
  }

  private view(fault: Held): FaultView {
    const { id, point, action, processes, ttlMs, endsAtMs, percent, nth, addedAt, acted } = fault;
    const { durationMs, times, correlationId } = fault;
    return {
      id,
      point,
      action,
      processes,
      ttlMs,
      leftMs: Math.max(0, Math.ceil(endsAtMs - this.nowMs())),
      percent,
      nth,
      ...(durationMs > 0 && { durationMs }),
      ...(times > 0 && { times }),
      ...(correlationId !== '' && { correlationId }),
      addedAt,
      acted,
    };
  }

  private end(fault: Held, ended: WhyEnded, who: AuditEntry['who']): void {
    this.held.delete(fault.id);
    const view = { ...this.view(fault), ended };
    this.ended = [view, ...this.ended].slice(0, maxEnded);
    this.options.audit.add(who, ended === 'removed' ? 'fault-removed' : 'fault-ended', view);
  }

  /** @returns whether any fault has expired */
  private endExpired(): boolean {
    const now = this.nowMs();
    const over = [...this.held.values()].filter(({ endsAtMs }) => endsAtMs <= now);
    for (const fault of over) this.end(fault, 'time-is-up', 'control-plane');
    return over.length > 0;
  }

  private update(): void {
    clearTimeout(this.expiry);
    const ends = [...this.held.values()].map(({ endsAtMs }) => endsAtMs);
    if (ends.length > 0) {
      const expire = (): void => {
        this.endExpired();
        this.update();
      };
      this.expiry = setTimeout(expire, Math.max(1, Math.min(...ends) - this.nowMs()));
      this.expiry.unref();
    }
    this.options.changed();
  }
}
