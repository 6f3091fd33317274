import { setTimeout as sleep } from 'node:timers/promises';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { readServiceMemory } from '../shop/service-memory.js';
import { withDatabases, type DatabasesOf } from '../shop/shop-databases.js';
import { withShop } from '../shop/with-shop.js';
import type { SoakResult, SoakSample, TableSize } from './soak-result.js';
import { SteadyOrders } from '../../tests/system/stage-10/steady-orders.js';

export interface SoakOptions {
  readonly stage: number;
  /** Length of the run, in seconds. */
  readonly duration: number;
  /** The shop's setting `orders.retention`, in seconds. */
  readonly retention: number;
  /** Orders per second. */
  readonly rate: number;
}

const sampleCount = 40;
const settleMs = 20_000;

const schemasOfTable = {
  log: ['coordinator'],
  fence: ['account', 'inventory'],
  three_phase: ['account', 'inventory', 'orders'],
  retained: ['account', 'inventory', 'orders', 'coordinator'],
};

/** Places orders for a long time, and follows the memory of the services and the size of their working tables. */
export function benchSoak(options: SoakOptions, progress: Progress): Promise<SoakResult> {
  const { stage, rate: ordersPerSecond } = options;
  const durationMs = options.duration * 1_000;
  const retentionMs = options.retention * 1_000;
  const machine = describeMachine({});
  return withShop({ stage, progress, retention: `${Math.round(retentionMs / 1_000)}s` }, async (shop) => {
    const frontDoor = new FrontDoorClient(`http://127.0.0.1:${shop.port}`, {}, shop.adminToken);
    const orders = await progress.step('customers', () => SteadyOrders.prepare(frontDoor));
    const pids = new Set(shop.processes.map(({ pid }) => pid));
    const [samples] = await progress.step('orders', (report) =>
      Promise.all([
        takeSamples(shop, orders, durationMs, report).finally(() => orders.stop()),
        orders.run(ordersPerSecond),
      ]),
    );
    const { laws } = await progress.step('verify', () =>
      new ControlClient(frontDoor, shop.adminToken).invariants(settleMs),
    );
    return {
      machine,
      stage,
      durationMs,
      retentionMs,
      outcomes: orders.outcomes,
      samples,
      restarted: shop.processes.filter(({ pid }) => !pids.has(pid)).map(({ name }) => name),
      violated: laws.filter(({ ok }) => !ok).map(({ name, actual }) => `${name}: ${String(actual)}`),
    };
  });
}

async function takeSamples(
  shop: BenchShop,
  orders: SteadyOrders,
  durationMs: number,
  report: (text: string) => void,
): Promise<SoakSample[]> {
  const samples: SoakSample[] = [];
  const startedMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startedMs);
  await withDatabases(shop, async (databasesOf) => {
    for (let sample = 1; sample <= sampleCount; sample += 1) {
      await sleep(Math.max(0, (durationMs * sample) / sampleCount - elapsedMs()));
      const [tables, memory] = [await readTables(databasesOf), await readServiceMemory(shop)];
      samples.push({ atMs: elapsedMs(), orders: orders.count, tables, memory });
      report(`${orders.count} placed, ${tables['fence']?.rows ?? 0} fences`);
    }
  });
  return samples;
}

async function readTables(databasesOf: DatabasesOf): Promise<Record<string, TableSize>> {
  const tables: Record<string, TableSize> = {};
  for (const [table, schemas] of Object.entries(schemasOfTable)) {
    const sum = { rows: 0, bytes: 0 };
    for (const schema of schemas) {
      for (const client of databasesOf(schema)) {
        const name = `${schema}.${table}`;
        const { rows } = await client.query<TableSize>(
          `SELECT count(*)::int AS rows, pg_total_relation_size('${name}')::float AS bytes FROM ${name}`,
        );
        sum.rows += rows[0]?.rows ?? 0;
        sum.bytes += rows[0]?.bytes ?? 0;
      }
    }
    tables[table] = sum;
  }
  return tables;
}
