import { z } from 'zod';
import type { LauncherClient } from '#client/launcher-client.js';
import type { ControlState, LiveLoad } from '#contract/console/balancing.js';
import { disturbanceLimits } from '#contract/faults/disturbance.js';
import {
  clientStrategies,
  frontDoorStrategies,
  maxWeight,
  minWeight,
} from '#protocols/balancing/strategy.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { RunningShop } from '../shop/running-shop.js';
import { ChangedBalancing } from './changed-balancing.js';
import { LoadSender } from './load-sender.js';

const maxRate = 1_000;
const slowByMs = 200;
/** The longest life of a fault. The customers' tokens last longer. */
const forMs = disturbanceLimits.maxForMs;
/** A page that reloads is back within this time. A failed restore is repeated at the same interval. */
const graceMs = 5_000;
const maxRestoreAttempts = 24;

/** Body of `POST /api/balancing`. */
export const changeSchema = z
  .strictObject({
    /** Null ends the console's load, and keeps the other changes. */
    load: z
      .strictObject({ scenario: z.enum(['hot-sku', 'order']), rate: z.int().min(1).max(maxRate) })
      .nullable(),
    balancing: z
      .strictObject({
        frontDoor: z.enum(frontDoorStrategies),
        grpc: z.enum(clientStrategies),
        eject: z.boolean(),
        weights: z.record(z.string(), z.int().min(minWeight).max(maxWeight)),
      })
      .partial(),
    fault: z.strictObject({ name: z.string(), verb: z.enum(['slow', 'fail', 'kill']), isOn: z.boolean() }),
    /** Starts "Try all six" after the other changes. Any later change ends the tour. */
    tour: z.literal(true),
  })
  .partial();
export type Change = z.infer<typeof changeSchema>;

export interface ControlParts {
  readonly shop: RunningShop;
  /** Returns undefined in containers and clusters. */
  readonly launcher: () => LauncherClient | undefined;
  readonly logger: Logger;
}

type Fault = Omit<NonNullable<Change['fault']>, 'isOn'>;

/**
 * Makes all changes of the Load screen, and takes them back: on request, when no operator has the console open, and
 * ten minutes after the first change.
 */
export class Controls {
  state: ControlState = 'untouched';
  sender: LoadSender | undefined;
  /** True while the console reads products and opens accounts for its load. */
  isPreparing = false;
  private readonly balancing: ChangedBalancing;
  /** The faults that this class has injected, with their ids. The id is unknown if the response was lost. */
  private readonly faults = new Map<Fault, string | undefined>();
  /** The faults that wait for the end of a tour's warm-up. */
  private suspended: Fault[] = [];
  private tour = new AbortController();
  private holders = 0;
  private endsAtMs = 0;
  private timer: NodeJS.Timeout | undefined;
  /** Changes and restores run one at a time, so that a restore misses no change in progress. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly parts: ControlParts) {
    this.balancing = new ChangedBalancing(parts.shop.control.balancing);
  }

  /** Keeps the changes in force for an operator's page. @returns the function to call when that page has left */
  hold(): () => void {
    const count = (change: number): void => {
      this.holders += change;
      if (this.state === 'changed') this.planRestore();
    };
    count(1);
    return () => count(-1);
  }

  change({ load, balancing, fault }: Change): Promise<void> {
    return this.inTurn(async () => {
      if (this.state !== 'changed') this.endsAtMs = Date.now() + forMs;
      this.state = 'changed';
      this.planRestore();
      this.isPreparing = load !== undefined;
      if (load !== undefined) await this.setLoad(load).finally(() => (this.isPreparing = false));
      if (balancing !== undefined) await this.balancing.change(balancing);
      if (fault === undefined) return;
      this.suspended = this.suspended.filter(({ name, verb }) => name !== fault.name || verb !== fault.verb);
      await (fault.isOn ? this.inject(fault) : this.heal(fault));
    });
  }

  /** Ends a running tour. @returns the signal for the next tour */
  endTour(): AbortSignal {
    this.tour.abort();
    this.tour = new AbortController();
    return this.tour.signal;
  }

  /** Heals the screen's slow and failing instances until `resumeFaults`. A killed instance would take too long. */
  suspendFaults(): Promise<readonly Fault[]> {
    return this.inTurn(async () => {
      for (const [fault, id = ''] of this.faults) {
        if (fault.verb === 'kill' || !(await this.findIds(fault)).includes(id)) continue;
        this.suspended.push(fault);
        await this.heal(fault, id);
      }
      return [...this.suspended];
    });
  }

  resumeFaults(): Promise<void> {
    return this.inTurn(async () => {
      for (const fault of this.suspended.splice(0)) await this.inject(fault);
    });
  }

  /** Never rejects: `state` has the result. */
  restore(attempt = 1): Promise<void> {
    this.endTour();
    return this.inTurn(async () => {
      if (this.state === 'untouched' || this.state === 'restored') return;
      clearTimeout(this.timer);
      this.state = 'restoring';
      this.suspended = [];
      await this.setLoad(null);
      const healing = [...this.faults].map(([fault, id]) => this.heal(fault, id));
      const results = await Promise.allSettled([this.balancing.restore(), ...healing]);
      const failure = results.find((result) => result.status === 'rejected');
      if (failure === undefined) return void (this.state = 'restored');
      this.parts.logger.warn({ err: failure.reason, attempt }, 'the shop could not be restored');
      if (attempt === maxRestoreAttempts) this.state = 'restore-failed';
      else this.timer = setTimeout(() => void this.restore(attempt + 1), graceMs).unref();
    });
  }

  private planRestore(): void {
    clearTimeout(this.timer);
    const waitMs = this.holders > 0 ? Math.max(0, this.endsAtMs - Date.now()) : graceMs;
    this.timer = setTimeout(() => void this.restore(), waitMs).unref();
  }

  private inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const done = this.queue.then(work);
    this.queue = done.catch(() => undefined);
    return done;
  }

  private async setLoad(load: LiveLoad | null): Promise<void> {
    const { sender } = this;
    if (load !== null && sender?.load.scenario === load.scenario) return sender.setRate(load.rate);
    this.sender = load === null ? undefined : await LoadSender.start(this.parts.shop.frontDoor, load);
    sender?.stop();
  }

  private async inject({ name, verb }: Fault): Promise<void> {
    const { shop, launcher } = this.parts;
    // The delays of two clicks would add up.
    const isRepeated = [...this.faults.keys()].some((known) => known.name === name && known.verb === verb);
    if (isRepeated && (await this.findIds({ name, verb })).length > 0) return;
    const begin = {
      slow: () => shop.act(name, { act: 'slow', forMs, share: 1, byMs: slowByMs }),
      fail: () => shop.act(name, { act: 'fail', forMs, share: 1 }),
      // Only the launcher can keep a process down. Docker and Kubernetes start it again.
      kill: () => launcher()?.begin(name, { verb: 'kill', forMs }) ?? shop.act(name, { act: 'kill' }),
    };
    const fault = { name, verb };
    this.faults.set(fault, undefined);
    this.faults.set(fault, (await begin[verb]()).id);
  }

  /** Ends the fault with `onlyId`, or else all such faults of the instance, and reads the result back. */
  private async heal(fault: Fault, onlyId?: string): Promise<void> {
    const { shop, launcher } = this.parts;
    const find = async (): Promise<string[]> =>
      (await this.findIds(fault)).filter((id) => id === (onlyId ?? id));
    for (const id of await find())
      await (fault.verb === 'kill' ? launcher()?.end(id) : shop.act(fault.name, { act: 'heal', id }));
    if ((await find()).length > 0) throw new Error(`${fault.name} still has the fault ${fault.verb}`);
    this.faults.delete(fault);
  }

  private async findIds({ name, verb }: Fault): Promise<string[]> {
    const { shop, launcher } = this.parts;
    const active = (await (verb === 'kill' ? launcher()?.list() : shop.listRequestFaults(name))) ?? [];
    return active.filter((fault) => fault.name === name && fault.verb === verb).map(({ id }) => id);
  }
}
