import type { OrderCause } from '#contract/console/order-causes.js';
import type { Topology } from '#contract/control/schemas.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { keepCrashedDown } from './keep-crashed-down.js';
import type { RunningShop } from './running-shop.js';

/** Longer than an attempt, so that its outcome is unknown. */
const pauseMs = 4_000;
const faultTtlMs = 15_000;
/** Longer than a takeover. */
const downMs = 5_000;

/** Faults at failpoints, which only stage 10 has. Each one acts once, on the order with this id. */
const failpointFaults = {
  delay: { point: 'coordinator.execute.after-receive', action: 'delay', durationMs: pauseMs },
  'lost-response': { point: 'coordinator.execute.before-reply', action: 'drop-reply' },
  'coordinator-crash': { point: 'coordinator.decision.after-log', action: 'crash' },
} as const satisfies Readonly<Record<Exclude<OrderCause, 'pause'>, object>>;

export interface FaultParts {
  readonly shop: RunningShop;
  readonly pause: (process: string, forMs: number) => Promise<void>;
  readonly keepDown: (process: string, forMs: number) => Promise<unknown>;
}

/** Prepares the fault that the next order meets. */
export async function causeFault(
  { shop, pause, keepDown }: FaultParts,
  cause: OrderCause,
  correlationId: string,
): Promise<void> {
  const { topology } = shop;
  if (topology === undefined) throw new ConsoleProblem('shop-unavailable');
  if (cause === 'pause') {
    await Promise.all(instancesToPause(topology).map((name) => pause(name, pauseMs)));
    return;
  }
  if (!shop.has('coordinator'))
    throw new ConsoleProblem('not-here', 'Only stage 10 has a coordinator with failpoints');
  await shop.control.faults.add({ ...failpointFaults[cause], ttlMs: faultTtlMs, times: 1, correlationId });
  if (cause !== 'coordinator-crash') return;
  const coordinators = topology.processes.filter(({ service }) => service === 'coordinator');
  await keepCrashedDown(coordinators, (name) => keepDown(name, downMs), faultTtlMs);
}

/** All instances of inventory, or of the monolith, which contains it. */
function instancesToPause({ processes }: Topology): string[] {
  const inventory = processes.filter(({ service }) => service === 'inventory');
  const paused = inventory.length > 0 ? inventory : processes.filter(({ service }) => service === 'monolith');
  return paused.map(({ name }) => name);
}
