/** Stands in for the console's server in an exported page: it answers the same calls from recordings. */
import {
  talkOrders,
  type ExportedData,
  type ShopRecording,
  type TalkOrder,
  type TalkOrderName,
} from '#contract/console/exported.js';
import type { Frame } from '#contract/console/live.js';
import type { Attempt, PlaceOrder } from '#contract/console/shop.js';
import recorded from '../recorded/shop.json' with { type: 'json' };
import { path } from '../shell/address.js';
import { exportedElement } from '../shell/exported.js';
import { frame } from '../shell/live.js';

export const shopRecording = recorded as unknown as ShopRecording;
export const exportedData = JSON.parse(exportedElement?.textContent ?? '{}') as ExportedData;

const frameIntervalMs = 500;

/** The frames that follow. When they are used up, the undisturbed shop plays again. */
let nextFrames: Frame[] = [];
/** The recorded attempts that each order has left, by its key. */
const attemptsLeft = new Map<string, Attempt[]>();

/** @returns undefined for a call that no recording answers */
export async function answer(method: string, address: string, body: unknown): Promise<unknown> {
  if (method === 'GET') return read(address);
  if (address === '/api/shop/orders') return replayAttempt(body as PlaceOrder);
  if (!address.startsWith('/api/processes/')) return undefined;
  nextFrames = [...shopRecording.frames.keptDown];
  return {};
}

function read(address: string): unknown {
  const { plans, evolution, labs } = exportedData;
  const orders = Object.values(shopRecording.orders).map(({ order }) => order);
  const [, experiment] = /^\/api\/stages\/recording\/(.+)/.exec(address) ?? [];
  if (experiment !== undefined) return evolution.runs.filter((run) => run.experiment === experiment);
  const order = orders.find(({ gid }) => address === `/api/orders/${gid}/events`);
  if (order !== undefined) return { ...order, isCopy: true };
  return {
    '/api/stages/plans': plans,
    '/api/stages/recording': evolution,
    '/api/runs/kinds': labs,
    '/api/shop/products': shopRecording.products,
    '/api/shop/invariants': shopRecording.invariants,
    '/api/orders': orders.flatMap(({ placed }) => placed ?? []),
  }[address];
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

/** Replaces the event stream. Only Topology shows the frames. */
export function playFrames(): void {
  setInterval(() => {
    if (document.hidden || path.value !== '/topology') return;
    if (nextFrames.length === 0) nextFrames = [...shopRecording.frames.healthy];
    const next = nextFrames.shift();
    frame.value = next && { ...next, atMs: Date.now() };
  }, frameIntervalMs);
}
