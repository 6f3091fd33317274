import type { ControlClient } from '#client/control-client.js';
import type { StepMark, TrialReport } from '#contract/console/experiment.js';
import type { Observation, Request } from '../figures/observation.js';

type TracedOrder = NonNullable<TrialReport['order']>;

/** Of each kind of candidate. */
const maxTracedOrders = 8;
/** The timeline steps that affect no order, or that have no target process by which an affected order could be found. */
const harmlessVerbs = new Set(['settings', 'balance', 'drain', 'lag', 'command', 'no-load']);

/** The events of an order that a fault has hit. Undefined if the processes remember none. */
export async function findHitOrder(
  control: ControlClient,
  seen: Observation,
  marks: readonly StepMark[],
): Promise<TrialReport['order']> {
  const faults = marks.filter(({ verb, acted }) => acted && !harmlessVerbs.has(verb));
  if (faults.length === 0) return undefined;
  const metFault = ({ dueMs, doneMs }: Request): boolean =>
    faults.some(({ fromMs, toMs }) => dueMs <= toMs && doneMs >= fromMs);
  const tookMs = ({ dueMs, doneMs }: Request): number => doneMs - dueMs;
  const slowestIds = seen.load.requests
    .filter(metFault)
    .sort((one, other) => tookMs(other) - tookMs(one))
    .flatMap(({ orderId }) => orderId ?? []);
  const [interrupted, slowest] = [
    await trace(control, interruptedIds(seen, faults[0]?.fromMs ?? 0)),
    await trace(control, slowestIds),
  ];
  const targets = faults.flatMap((mark) => mark.targets);
  // Every order passes the database and nginx, which have no lanes.
  const hitsAll =
    faults.some(({ verb }) => verb === 'lock') ||
    targets.some((name) => /^((.+-)?postgres|nginx)/.test(name));
  return (
    [...interrupted, ...slowest].find(({ events }) => events.some(({ what }) => what.kind === 'fault')) ??
    interrupted[0] ??
    slowest.find(({ events }) => hitsAll || events.some(({ process }) => targets.includes(process)))
  );
}

/** Orders that are half done, or that were completed although their customer got no response. */
function interruptedIds({ load: { requests }, orders }: Observation, firstFaultAtMs: number): string[] {
  const idsOf = (some: readonly Request[]): string[] => some.flatMap(({ orderId }) => orderId ?? []).sort();
  const answered = new Set(idsOf(requests));
  // Ids sort by time. Earlier ones without a response belong to the warm-up.
  const lastId =
    idsOf(requests.filter(({ doneMs }) => doneMs < firstFaultAtMs)).at(-1) ?? idsOf(requests)[0] ?? '';
  return [...(orders ?? [])]
    .filter(
      ([id, status]) => status === 'PENDING' || (status === 'CONFIRMED' && id > lastId && !answered.has(id)),
    )
    .map(([id]) => id)
    .sort();
}

async function trace(control: ControlClient, ids: readonly string[]): Promise<TracedOrder[]> {
  const found: TracedOrder[] = [];
  for (const id of ids.slice(0, maxTracedOrders)) {
    const { events = [] } = (await control.transaction(id).catch(() => undefined)) ?? {};
    if (events.length > 0) found.push({ id, events });
  }
  return found;
}
