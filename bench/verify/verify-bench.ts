import type { Progress } from '#bootstrap/shared/progress.mjs';
import { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { cpuSecondsBetween, readCpuSeconds } from '../shop/cpu-time.js';
import { readServiceMemory } from '../shop/service-memory.js';
import { withDatabases, type DatabasesOf } from '../shop/shop-databases.js';
import { withShop } from '../shop/with-shop.js';
import { pastOrdersSql } from './past-orders.js';
import type { VerifyBenchResult, VerifyCase } from './verify-result.js';

export type VerifyPlan = Pick<VerifyBenchResult, 'stage' | 'orders' | 'days'>;

const msPerDay = 86_400_000;
/** Orders in one transaction. The replicas must keep up, or the primary loses its lease. */
const batchSize = 5_000;

/** Times the check of the invariants on past orders, of which none, some and all are damaged. */
export async function benchVerify(
  { stage, orders, days }: VerifyPlan,
  progress: Progress,
): Promise<VerifyBenchResult> {
  const machine = describeMachine({});
  const cases: VerifyCase[] = [];
  await withShop({ stage, progress, retention: 'forever' }, (shop) =>
    withDatabases(shop, async (databasesOf) => {
      await progress.step(`${orders} past orders`, (report) => addOrders(databasesOf, orders, days, report));
      cases.push(await progress.step('verify', () => timeCheck(shop, 0)));
      for (const oneIn of [1_000, 1]) {
        const damaged = await progress.step(`damage 1 order in ${oneIn}`, async () => {
          await damage(databasesOf, 'inventory.movements', 'quantity', oneIn);
          return damage(databasesOf, 'account.entries', 'amount_minor', oneIn);
        });
        cases.push(await progress.step('verify', () => timeCheck(shop, damaged)));
      }
    }),
  );
  return { machine, stage, orders, days, cases };
}

export async function addOrders(
  databasesOf: DatabasesOf,
  orders: number,
  days: number,
  report: (text: string) => void,
): Promise<void> {
  const times = { startMs: Date.now() - days * msPerDay, apartMs: Math.floor((days * msPerDay) / orders) };
  for (let from = 1; from <= orders; from += batchSize) {
    const batch = { ...times, from, to: Math.min(orders, from + batchSize - 1) };
    for (const schema of ['orders', 'account', 'inventory'] as const) {
      const shards = databasesOf(schema);
      for (const [index, client] of shards.entries())
        await client.query(pastOrdersSql(batch, { index, count: shards.length })[schema]);
    }
    report(String(batch.to));
  }
}

/** Changes a column for a share of the orders, and returns their number. */
async function damage(
  databasesOf: DatabasesOf,
  table: string,
  column: string,
  oneIn: number,
): Promise<number> {
  const [client] = databasesOf(table.split('.')[0] ?? '');
  if (client === undefined) throw new Failure(`The shop has no table ${table}.`);
  const { rows: batches } = await client.query<{ first: string; last: string }>(`
    SELECT min(gid::text COLLATE "C") AS first, max(gid::text COLLATE "C") AS last
    FROM (SELECT gid, row_number() OVER (ORDER BY gid) AS n FROM ${table}) AS numbered GROUP BY n / ${batchSize}`);
  const update = `UPDATE ${table} SET ${column} = ${column} + 1 WHERE gid BETWEEN $1 AND $2 AND hashtext(gid::text) % $3 = 0`;
  let damaged = 0;
  for (const { first, last } of batches)
    damaged += (await client.query(update, [first, last, oneIn])).rowCount ?? 0;
  return damaged;
}

/** @throws Failure unless both comparisons find exactly the damaged orders */
async function timeCheck(shop: BenchShop, damaged: number): Promise<VerifyCase> {
  const control = new ControlClient(new FrontDoorClient(`http://127.0.0.1:${shop.port}`), shop.adminToken);
  const cpuBefore = readCpuSeconds(shop.processes);
  const startedMs = performance.now();
  const { ok, laws } = await control.invariants(0);
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpuSeconds = cpuSecondsBetween(cpuBefore, readCpuSeconds(shop.processes));
  const comparisons = laws.filter(({ name }) => name.startsWith('every CONFIRMED order'));
  const exact = comparisons.filter(({ actual }) => String(actual).startsWith(`${damaged} exceptions`));
  if (exact.length !== 2 || ok !== (damaged === 0))
    throw new Failure(`${damaged} orders are damaged, but the check found: ${JSON.stringify(laws, null, 2)}`);
  const memory = Object.values(await readServiceMemory(shop));
  return {
    damaged,
    seconds,
    cpuSeconds,
    maxResidentBytes: Math.max(...memory.map(({ residentBytes }) => residentBytes)),
  };
}
