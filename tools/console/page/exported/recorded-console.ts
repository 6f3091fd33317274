/** Stands in for the console's server in an exported page: it answers the same calls from recordings. */
import { batch } from '@preact/signals';
import { callOf, outcomeOf } from '#contract/console/attempt-outcome.js';
import {
  talkOrders,
  type ExportedData,
  type Moment,
  type ShopRecording,
  type SplitBrainRecording,
  type TalkOrder,
  type TalkOrderName,
} from '#contract/console/exported.js';
import type { Attempt, PlaceOrder } from '#contract/console/shop.js';
import type { RecordedOrder } from '#contract/console/theatre.js';
import { tellEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import recorded from '../recorded/shop.json' with { type: 'json' };
import recordedSplitBrain from '../recorded/split-brain.json' with { type: 'json' };
import { parameter, path } from '../shell/address.js';
import { exportedElement } from '../shell/exported.js';
import { faults, frame } from '../shell/live.js';
import { forgetTraffic } from '../topology/traffic.js';

export const shopRecording = recorded as unknown as ShopRecording;
export const splitBrain = recordedSplitBrain as unknown as SplitBrainRecording;
export const exportedData = JSON.parse(exportedElement?.textContent ?? '{}') as ExportedData;

const frameIntervalMs = 500;

/** The recorded snapshots of the shop that are still to be played. When none is left, the recording starts again. */
let nextMoments: Moment[] = [];
/** The recorded attempts that each order has left, by its key. */
const attemptsLeft = new Map<string, Attempt[]>();

/** @returns undefined for a call that no recording answers */
export async function answer(method: string, address: string, body: unknown): Promise<unknown> {
  if (method === 'GET') return read(address);
  if (address === '/api/shop/orders') return replayAttempt(body as PlaceOrder);
  if (!address.startsWith('/api/processes/')) return undefined;
  nextMoments = momentsOf('keptDown');
  return {};
}

function read(address: string): unknown {
  const { plans, evolution, labs } = exportedData;
  const orders = Object.values(shopRecording.orders).map(withCalls);
  const [, experiment] = /^\/api\/stages\/recording\/(.+)/.exec(address) ?? [];
  if (experiment !== undefined) return evolution.runs.filter((run) => run.experiment === experiment);
  const order = orders.find(({ gid }) => address === `/api/orders/${gid}/events`);
  if (order !== undefined) return { ...order, isCopy: true };
  const record = orders.find(({ gid }) => address === `/api/orders/${gid}/effects`);
  if (record !== undefined) return tellEffects(effectsOf(record));
  return {
    '/api/stages/plans': plans,
    '/api/stages/recording': evolution,
    '/api/runs/kinds': labs,
    '/api/shop/products': shopRecording.products,
    '/api/shop/invariants': shopRecording.invariants,
    '/api/orders': orders.flatMap(({ placed }) => placed ?? []),
  }[address];
}

/** A recording without the customer's calls has their times: the start, the length of each attempt, and the whole wait. */
function withCalls({ order, attempts }: ShopRecording['orders'][TalkOrderName]): RecordedOrder {
  const { placed } = order;
  if (placed?.waitedMs === undefined || placed.calls !== undefined) return order;
  const { atMs, waitedMs, outcome } = placed;
  const [first, last] = [attempts[0], attempts.at(-1)];
  if (first === undefined || last === undefined) return order;
  const calls = [callOf('order', first, atMs + first.afterMs, outcomeOf(first))];
  if (last !== first) calls.push(callOf('retry', last, atMs + waitedMs, outcome));
  return { ...order, placed: { ...placed, calls } };
}

export function findRecordedOrder(wanted: TalkOrder): TalkOrderName | undefined {
  const describe = ({ items, protocol, cause }: TalkOrder): string =>
    JSON.stringify([items, protocol, cause]);
  const names = Object.keys(talkOrders) as TalkOrderName[];
  return names.find((name) => describe(talkOrders[name]) === describe(wanted));
}

/** Each attempt takes as long as it did in the shop. */
async function replayAttempt(order: PlaceOrder): Promise<Attempt | undefined> {
  const name = findRecordedOrder(order);
  if (name !== undefined && !attemptsLeft.has(order.key))
    attemptsLeft.set(order.key, [...shopRecording.orders[name].attempts]);
  const attempt = attemptsLeft.get(order.key)?.shift();
  await new Promise((resolve) => setTimeout(resolve, attempt?.afterMs));
  return attempt;
}

const momentsOf = (name: keyof ShopRecording['frames']): Moment[] =>
  shopRecording.frames[name].map((one) => ({ frame: one, faults: [] }));

/** Returns the split-brain recording that the URL selects, or undefined for the default recording of stage 10. */
export function chosenRun(): keyof SplitBrainRecording['runs'] | undefined {
  return (['split-brain', 'cure'] as const).find((name) => name === parameter('recording'));
}

/** Replaces the event stream. Only Topology shows the frames. */
export function playFrames(): void {
  let playing = chosenRun();
  setInterval(() => {
    if (path.value !== '/topology') faults.value = [];
    if (document.hidden || path.value !== '/topology') return;
    const chosen = chosenRun();
    if (chosen !== playing || nextMoments.length === 0) {
      if (chosen !== undefined || playing !== undefined) forgetTraffic();
      nextMoments = chosen === undefined ? momentsOf('healthy') : [...splitBrain.runs[chosen]];
      playing = chosen;
    }
    const next = nextMoments.shift();
    batch(() => {
      faults.value = next?.faults ?? [];
      frame.value = next && { ...next.frame, atMs: Date.now() };
    });
  }, frameIntervalMs);
}
