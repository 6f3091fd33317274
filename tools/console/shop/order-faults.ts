import { LRUCache } from 'lru-cache';
import { waitFor } from '#client/wait-for.js';
import { decidingSteps, type OrderCause } from '#contract/console/order-causes.js';
import type { Topology } from '#contract/control/schemas.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { keepCrashedDown } from './keep-crashed-down.js';
import type { RunningShop } from './running-shop.js';

/** Longer than an attempt, so that its outcome is unknown. */
const pauseMs = 4_000;
const faultTtlMs = 15_000;
/** Longer than a takeover. */
const downMs = 5_000;
/** An abort is logged in the background, so its failpoint can act just after the customer has the response. */
const lateEffectMs = 250;
const maxOpenOrders = 100;

/** Faults at failpoints, which only stage 10 has. Each one acts once, on the order with this id. */
const failpointFaults = {
  delay: [{ point: 'coordinator.execute.after-receive', action: 'delay', durationMs: pauseMs }],
  'lost-response': [{ point: 'coordinator.execute.before-reply', action: 'drop-reply' }],
  'coordinator-crash': decidingSteps.map((step) => ({ ...step, action: 'crash' })),
} as const satisfies Readonly<Record<Exclude<OrderCause, 'pause'>, readonly object[]>>;

export interface FaultParts {
  readonly shop: RunningShop;
  readonly pause: (process: string, forMs: number) => Promise<void>;
  readonly keepDown: (process: string, forMs: number) => Promise<unknown>;
}

/** Lets single orders meet a fault, and finds out whether they did. */
export class OrderFaults {
  /** The ids of the faults of each open order, by its correlation id. */
  private readonly added = new LRUCache<string, readonly string[]>({ max: maxOpenOrders });

  constructor(private readonly parts: FaultParts) {}

  /** Prepares the fault that the next order meets. @returns the processes that it has paused */
  async begin(cause: OrderCause, correlationId: string): Promise<string[]> {
    const { shop, pause, keepDown } = this.parts;
    const { topology } = shop;
    if (topology === undefined) throw new ConsoleProblem('shop-unavailable');
    if (cause === 'pause') {
      const paused = instancesToPause(topology);
      await Promise.all(paused.map((name) => pause(name, pauseMs)));
      return paused;
    }
    if (!shop.has('coordinator'))
      throw new ConsoleProblem('not-here', 'Only stage 10 has a coordinator with failpoints');
    const ids = failpointFaults[cause].map(
      async (fault) =>
        (await shop.control.faults.add({ ...fault, ttlMs: faultTtlMs, times: 1, correlationId })).id,
    );
    this.added.set(correlationId, await Promise.all(ids));
    if (cause !== 'coordinator-crash') return [];
    const coordinators = topology.processes.filter(({ service }) => service === 'coordinator');
    await keepCrashedDown(coordinators, (name) => keepDown(name, downMs), faultTtlMs);
    return [];
  }

  /**
   * Removes what is left of an order's fault. Call this once the order's outcome is known.
   * @returns true if the order had a fault that never acted; false also if the control plane does not respond
   */
  async end(correlationId: string): Promise<boolean> {
    const ids = this.added.get(correlationId);
    if (ids === undefined) return false;
    this.added.delete(correlationId);
    const { faults } = this.parts.shop.control;
    const hasActed = async (): Promise<boolean> =>
      (await Promise.all(ids.map((id) => faults.hasActed(id)))).includes(true);
    const acted = await waitFor(hasActed, { timeoutMs: lateEffectMs }).catch(() => true);
    // A fault that stays ends with its time to live.
    void Promise.allSettled(ids.map((id) => faults.clear(id)));
    return acted === undefined;
  }
}

/** All instances of inventory, or of the monolith, which contains it. */
function instancesToPause({ processes }: Topology): string[] {
  const inventory = processes.filter(({ service }) => service === 'inventory');
  const paused = inventory.length > 0 ? inventory : processes.filter(({ service }) => service === 'monolith');
  return paused.map(({ name }) => name);
}
