import type { CaseKind } from '#contract/console/customer-case.js';
import { describeFailure } from '#load/request-outcome.js';
import { requestOfKey } from '#load/wire/request-writer.js';
import { namesOrder } from '#rendering/names-order.js';
import { select, type Figure } from '../figures/catalogue.js';
import { defaultLimitMs, isExpected } from '../figures/latency.js';
import type { Request } from '../figures/observation.js';
import { isLost, listCharges } from '../figures/order-damage.js';
import { queryContext } from '../shop/own-database.js';
import { describeItems, newContentReader } from '../trial/request-content.js';
import type { Scene } from '../trial/scene.js';
import { readOrder } from './case-books.js';
import { hasStart, readEvents } from './case-diagram.js';
import { customerOf } from './purchase.js';

/** The request or the order that a case is about. A `wrong-answer` has neither, but the scene's testimony. */
export interface Example {
  readonly kind: CaseKind;
  readonly request?: Request | undefined;
  readonly orderId?: string | undefined;
}

/** Each candidate costs a few calls to the shop. */
const maxCandidates = 8;
/** The clocks of the shop and the load may differ by this time. */
const clockSlackMs = 100;

/** The first items show how the damage began, but the processes may remember only the last items. */
function fromBothEnds<T>(items: readonly T[]): T[] {
  return [...new Set([...items.slice(0, maxCandidates / 2), ...items.slice(-maxCandidates / 2)])];
}

/** The first 48 bits of an order's id, a UUIDv7, are the time of its creation. */
const createdAtEpochMs = (orderId: string): number =>
  Number.parseInt(orderId.replace('-', '').slice(0, 12), 16);

/** Finds the request that has placed an order, even if no answer has named that order. */
async function findRequest(scene: Scene, orderId: string): Promise<Request | undefined> {
  const { requests, plan, origins: [origin] = [] } = scene.seen.load;
  const named = requests.find((one) => [one, ...(one.earlier ?? [])].some((end) => end.orderId === orderId));
  if (named !== undefined || origin === undefined) return named;
  const text = 'SELECT idempotency_key AS key FROM orders.orders WHERE id = $1';
  const [row] = (await queryContext<{ key: string }>(scene.shop, 'order', text, [orderId])) ?? [];
  if (row !== undefined) {
    const { id, number } = requestOfKey(row.key);
    return id === `${origin.keyPrefix}-${number}` ? requests.find((one) => one.number === number) : undefined;
  }
  // The API shows no keys, so the time, the customer and the items must match.
  const atMs = createdAtEpochMs(orderId) - origin.beginsAtEpochMs;
  const contentOf = newContentReader(plan);
  const open = requests
    .filter(
      (one) =>
        one.orderId === undefined && one.dueMs - clockSlackMs <= atMs && atMs <= one.doneMs + clockSlackMs,
    )
    .filter((one) => contentOf(one).asked !== undefined);
  for (const request of open.slice(-maxCandidates).reverse()) {
    const order = await readOrder(customerOf(scene, request), orderId);
    if (
      typeof order === 'object' &&
      describeItems(order.items) === describeItems(contentOf(request).asked?.items ?? [])
    )
      return request;
  }
  return undefined;
}

/** Chooses the order about which the most is known: its request, its events, and the start of these events. */
async function chooseOrder(
  scene: Scene,
  kind: CaseKind,
  orderIds: readonly string[],
): Promise<Example | undefined> {
  let best: { example: Example; score: number } | undefined;
  for (const orderId of fromBothEnds(orderIds)) {
    const [request, events] = [await findRequest(scene, orderId), await readEvents(scene, orderId)];
    const example = { kind, request, orderId };
    if (request !== undefined && hasStart(events)) return example;
    const score = (request === undefined ? 0 : 2) + (events.length === 0 ? 0 : 1);
    if (score > (best?.score ?? -1)) best = { example, score };
  }
  return best?.example;
}

/** The other orders that the same customer had open during a request. */
export function listOverlapping({ seen: { load } }: Scene, request: Request): Request[] {
  return load.requests.filter(
    (other) =>
      other !== request &&
      other.client === request.client &&
      other.kind === request.kind &&
      other.dueMs < request.doneMs &&
      other.doneMs > request.dueMs,
  );
}

/** An invariant on sums names no order. A wrong undo is its likely cause, above all beside another order. */
async function findUndoneOrder(scene: Scene, rejectedIds: readonly string[]): Promise<Example | undefined> {
  let alone: Example | undefined;
  for (const orderId of fromBothEnds(rejectedIds)) {
    const events = await readEvents(scene, orderId);
    if (!events.some(({ what }) => what.kind === 'did' && what.state === 'cancelled')) continue;
    const example = {
      kind: 'broken-invariant',
      orderId,
      request: await findRequest(scene, orderId),
    } as const;
    if (example.request !== undefined && listOverlapping(scene, example.request).length > 0) return example;
    alone ??= example;
  }
  return alone;
}

function listDamaged({ seen: { damagedOrderIds, orders }, violated }: Scene): string[] {
  return damagedOrderIds?.size
    ? [...damagedOrderIds]
    : [...(orders?.keys() ?? [])].filter((id) => violated.some((invariant) => namesOrder(invariant, id)));
}

/** Returns an example of this kind of damage, or undefined if the trial has no example. */
export async function findDamage(scene: Scene, kind: CaseKind): Promise<Example | undefined> {
  const { seen, violated, testimony } = scene;
  const { requests } = seen.load;
  const idsWith = (wanted: string): string[] =>
    [...(seen.orders ?? [])].flatMap(([id, status]) => (status === wanted ? id : [])).sort();
  switch (kind) {
    case 'double-charge': {
      const numbers = new Set(
        [...listCharges(seen, requests).chargedAgain].map((key) => requestOfKey(key).number),
      );
      const chargedTwice = requests.filter(({ number }) => numbers.has(number));
      // A purchase that timed out in the backlog after a fault would not show that fault.
      const duringStep = chargedTwice.filter(({ dueMs, doneMs }) =>
        seen.marks?.some(({ acted, fromMs, toMs }) => acted && fromMs <= doneMs && dueMs <= toMs),
      );
      // Of the purchases with the fewest attempts, the processes remember the last best.
      const [request] = (duringStep.length > 0 ? duringStep : chargedTwice)
        .toReversed()
        .sort((one, other) => attemptsOf(one) - attemptsOf(other));
      return request && { kind, request };
    }
    case 'lost-order':
      return chooseOrder(
        scene,
        kind,
        requests.flatMap((one) => (isLost(seen, one) ? (one.orderId ?? []) : [])),
      );
    case 'damaged-order': {
      const example = await chooseOrder(scene, kind, listDamaged(scene));
      // If no request of the load has placed the order, the test shopper has the better story.
      return example?.request === undefined && testimony !== undefined ? undefined : example;
    }
    case 'wrong-answer':
      return testimony && { kind };
    case 'half-done-order':
      return chooseOrder(scene, kind, idsWith('PENDING'));
    case 'broken-invariant':
      return violated.length > 0 && listDamaged(scene).length === 0
        ? findUndoneOrder(scene, idsWith('REJECTED'))
        : undefined;
    default:
      return seen.ownReads?.example && { kind: 'stale-read', orderId: seen.ownReads.example.placed.id };
  }
}

const attemptsOf = ({ earlier = [] }: Request): number => earlier.length + 1;
const tookMs = ({ dueMs, doneMs }: Request): number => doneMs - dueMs;

/** Returns the middle request among the requests that failed for the most frequent reason. */
function typicalOf(failed: readonly Request[]): Example | undefined {
  const counts = new Map<string, number>();
  for (const reason of failed.map(describeFailure)) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  const [[usual] = []] = [...counts].sort((one, other) => other[1] - one[1]);
  const alike = failed.filter((request) => describeFailure(request) === usual);
  const request = alike[Math.floor(alike.length / 2)];
  return request && { kind: 'failed-request', request };
}

/** Returns a request that has made a figure worse. Undefined if no single request can do that, as for a share. */
export function findRequestBehind({ seen }: Pick<Scene, 'seen'>, figure: Figure): Example | undefined {
  const { requests } = select(figure, seen);
  const failed = requests.filter(({ outcome }) => outcome !== 'success');
  const slowAt = (rank: number): Example | undefined => {
    const sorted = requests
      .filter((one) => isExpected(seen, one))
      .sort((one, other) => tookMs(one) - tookMs(other));
    const request = sorted[Math.ceil((sorted.length * rank) / 100) - 1];
    return request && { kind: 'slow-request', request };
  };
  switch (figure.figure) {
    case 'success-rate':
    case 'failure-rate':
    case 'failed-requests':
    case 'throughput':
      return typicalOf(failed);
    case 'confirmed-orders':
      return typicalOf(failed.filter(({ kind }) => seen.load.plan.kinds[kind]?.name === 'order'));
    case 'timeouts':
      return typicalOf(failed.filter(({ outcome }) => outcome === 'timeout'));
    case 'outage':
    case 'recovery-time':
      return typicalOf(failed) ?? slowAt(100);
    case 'slow-share':
      return requests.filter((one) => isExpected(seen, one) && tookMs(one) > (figure.limit ?? defaultLimitMs))
        .length > failed.length
        ? slowAt(100)
        : typicalOf(failed);
    case 'amplification': {
      const [request] = requests.toSorted((one, other) => attemptsOf(other) - attemptsOf(one));
      return request?.earlier && { kind: 'failed-request', request };
    }
    case 'mean':
      return slowAt(100);
    default:
      return /^p\d/.test(figure.figure) ? slowAt(Number(figure.figure.slice(1))) : undefined;
  }
}
