/** The working tables and the heaps of a shop stay level while it sells under all protocols, and some orders abort. */
import { expect, it, jest } from '@jest/globals';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { FrontDoorClient } from '#client/front-door-client.js';
import { sumOf } from '../../../../bench/report/section.js';
import type { BenchShop } from '../../../../bench/shop/bench-shop.js';
import { readServiceMemory } from '../../../../bench/shop/service-memory.js';
import { withDatabases, type DatabasesOf } from '../../../../bench/shop/shop-databases.js';
import { withShop } from '../../../../bench/shop/with-shop.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { SteadyOrders } from '../steady-orders.js';

jest.setTimeout(3_600_000);

const ordersPerSecond = 50;
const ordersPerSample = 2_000;
const sampleCount = 20;
const sampleDeadlineMs = 600_000;
/** An order leaves about five rows. A retention of 30 s keeps about 9,000 rows, and 200,000 would remain without it. */
const maxRows = 40_000;
/** The sum of the heaps varies by about 5 % between garbage collections. */
const maxHeapGrowth = 1.2;

const schemasOfTable = {
  log: ['coordinator'],
  fence: ['account', 'inventory'],
  three_phase: ['account', 'inventory', 'orders'],
  retained: ['account', 'inventory', 'orders', 'coordinator'],
};

interface Sample {
  readonly rows: number;
  readonly heapBytes: number;
}

async function countRows(databasesOf: DatabasesOf): Promise<number> {
  let sum = 0;
  for (const [table, schemas] of Object.entries(schemasOfTable))
    for (const schema of schemas)
      for (const client of databasesOf(schema))
        sum += (await client.query(`SELECT count(*)::int AS count FROM ${schema}.${table}`)).rows[0].count;
  return sum;
}

function takeSamples(shop: BenchShop, orders: SteadyOrders): Promise<Sample[]> {
  return withDatabases(shop, async (databasesOf) => {
    const samples: Sample[] = [];
    while (samples.length < sampleCount) {
      const count = (samples.length + 1) * ordersPerSample;
      await waitUntil(`${count} orders`, sampleDeadlineMs, async () => orders.count >= count || undefined);
      const heaps = Object.values(await readServiceMemory(shop)).map(({ heapBytes }) => heapBytes);
      samples.push({ rows: await countRows(databasesOf), heapBytes: sumOf(heaps) });
    }
    return samples;
  });
}

const smallestHeap = (samples: readonly Sample[]): number =>
  Math.min(...samples.map(({ heapBytes }) => heapBytes));

it(`keeps its tables and heaps level over ${sampleCount * ordersPerSample} orders`, () =>
  withShop({ stage: 10, progress: newProgress(), retention: '30s' }, async (shop) => {
    const frontDoor = new FrontDoorClient(`http://127.0.0.1:${shop.port}`, {}, shop.adminToken);
    const orders = await SteadyOrders.prepare(frontDoor);
    const pids = new Set(shop.processes.map(({ pid }) => pid));
    const [samples] = await Promise.all([
      takeSamples(shop, orders).finally(() => orders.stop()),
      orders.run(ordersPerSecond),
    ]);
    console.info(orders.outcomes, samples);

    await shop.checkInvariants();
    // A restart would empty a heap.
    expect(shop.processes.filter(({ pid }) => !pids.has(pid))).toEqual([]);
    expect(Object.keys(orders.outcomes)).toEqual(expect.arrayContaining(['saga CONFIRMED', 'saga REJECTED']));
    expect(samples.filter(({ rows }) => rows === 0 || rows > maxRows)).toEqual([]);
    // The heaps grow during the first samples, while V8 optimizes the services.
    expect(smallestHeap(samples.slice(-5))).toBeLessThan(maxHeapGrowth * smallestHeap(samples.slice(2, 7)));
  }));
