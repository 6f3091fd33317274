import { setTimeout as delay } from 'node:timers/promises';
import { seededRandom } from '#protocols/seeded-random.js';
import type { MergeRule } from './merge-rules.js';
import type { RegionServers } from './region-servers.js';
import { Region } from './region.js';

export const links = ['connected', 'cut'] as const;
export type Link = (typeof links)[number];

export interface MergePlan {
  readonly rule: MergeRule;
  readonly link: Link;
  readonly products: number;
  /** Of each product. */
  readonly pieces: number;
  /** In both regions together. The first has two thirds of them. */
  readonly orders: number;
  readonly seed: number;
}

export interface MergeAct extends MergePlan {
  /** Confirmed sales of each region. */
  readonly sold: readonly [number, number];
  /** Confirmed sales that are missing in the stock, in the region that misses more. */
  readonly forgotten: number;
  /** Confirmed sales beyond the stock. */
  readonly soldTwice: number;
  /** Rejected orders for a product of which pieces were left. */
  readonly rejected: number;
  /** As PostgreSQL counts them on both servers. */
  readonly conflicts: number;
  /** From the last sale, or the end of the cut. Null: the regions stay different. */
  readonly equalAfterMs: number | null;
}

const clientsOfRegion = 4;
const convergenceTimeoutMs = 20_000;
const lookPauseMs = 25;

/** Sells the same products in two regions, and compares the stock after all changes have arrived. */
export async function performMerge(servers: RegionServers, plan: MergePlan): Promise<MergeAct> {
  const { rule, link, products, pieces, orders, seed } = plan;
  const database = `${rule}_${link}`.replace('-', '_');
  await servers.createDatabases(database);
  const regions = [new Region(1, servers, database, rule), new Region(2, servers, database, rule)] as const;
  try {
    await Promise.all(regions.map((region) => region.prepare(products, pieces)));
    for (const region of regions) await region.subscribe();
    if (link === 'cut') await servers.cut();
    const left = new Map(Array.from({ length: products }, (_, index) => [`P-${index + 1}`, pieces]));
    const first = Math.round((orders * 2) / 3);
    const rejected = await Promise.all([
      sellAll(regions[0], first, left, seededRandom(seed)),
      sellAll(regions[1], orders - first, left, seededRandom(seed + 1)),
    ]);
    const joinedAtMs = performance.now();
    if (link === 'cut') await servers.join();
    const equalAtMs = await waitUntilEqual(regions);
    return {
      ...plan,
      ...(await compareStock(regions, pieces)),
      rejected: rejected[0] + rejected[1],
      equalAfterMs: equalAtMs === undefined ? null : Math.round(equalAtMs - joinedAtMs),
    };
  } finally {
    await servers.join();
    for (const region of regions) await region.close();
  }
}

/** @returns the number of orders that were rejected although a piece was left */
async function sellAll(
  region: Region,
  orders: number,
  left: Map<string, number>,
  random: () => number,
): Promise<number> {
  const skus = [...left.keys()];
  const queue = Array.from({ length: orders }, () => skus[Math.floor(random() * skus.length)] ?? '');
  let rejected = 0;
  const sell = async (): Promise<void> => {
    for (let sku = queue.pop(); sku !== undefined; sku = queue.pop()) {
      const isSold = await region.sell(sku);
      const pieces = left.get(sku) ?? 0;
      if (isSold) left.set(sku, pieces - 1);
      else if (pieces > 0) rejected += 1;
    }
  };
  await Promise.all(Array.from({ length: clientsOfRegion }, sell));
  return rejected;
}

/** @returns when the regions became equal; nothing if they still differ after all changes have arrived */
async function waitUntilEqual(regions: readonly [Region, Region]): Promise<number | undefined> {
  const deadlineMs = performance.now() + convergenceTimeoutMs;
  let equalSinceMs: number | undefined;
  while (performance.now() < deadlineMs) {
    const [one, other] = await Promise.all(regions.map((region) => region.stock()));
    const isEqual = one?.every(({ sold }, index) => sold === other?.[index]?.sold) === true;
    equalSinceMs = isEqual ? (equalSinceMs ?? performance.now()) : undefined;
    const replicated = await Promise.all(regions.map((region) => region.isReplicated()));
    if (replicated.every(Boolean)) return equalSinceMs;
    await delay(lookPauseMs);
  }
  return equalSinceMs;
}

async function compareStock(
  regions: readonly [Region, Region],
  pieces: number,
): Promise<Pick<MergeAct, 'sold' | 'forgotten' | 'soldTwice' | 'conflicts'>> {
  const confirmed = await Promise.all(regions.map((region) => region.confirmed()));
  const totalOf = (sku: string): number => confirmed.reduce((sum, counts) => sum + (counts.get(sku) ?? 0), 0);
  const stocks = await Promise.all(regions.map((region) => region.stock()));
  const missing = stocks.map((stock) =>
    stock.reduce((sum, { sku, sold }) => sum + Math.max(0, totalOf(sku) - sold), 0),
  );
  const conflicts = await Promise.all(regions.map((region) => region.conflicts()));
  const [one = 0, other = 0] = confirmed.map((counts) =>
    [...counts.values()].reduce((sum, count) => sum + count, 0),
  );
  return {
    sold: [one, other],
    forgotten: Math.max(...missing),
    soldTwice: (stocks[0] ?? []).reduce((sum, { sku }) => sum + Math.max(0, totalOf(sku) - pieces), 0),
    conflicts: conflicts.reduce((sum, count) => sum + count, 0),
  };
}
