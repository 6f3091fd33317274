import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { requirePgbench } from '../find-tools.js';
import type { LoadResult } from '../load/generate-load.js';
import { coordinatedStage } from '../order/order-bench.js';
import { OrderMeasure } from '../order/order-measure.js';
import type { RoundOptions } from '../order/order-options.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { BenchShop } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import { installDbos } from './dbos-sdk.js';
import { DbosShop } from './dbos-shop.js';

export interface DbosBenchOptions extends RoundOptions {
  readonly processes: number;
  readonly poolSize: number;
}

export interface Rate {
  readonly ordersPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

type Side = 'saga' | 'dbos';
type Sides = Record<Side, (clients: number, seconds: number) => Promise<LoadResult>>;

interface DbosCase {
  readonly clients: number;
  readonly rounds: Record<Side, Rate>[];
}

export interface DbosBenchResult {
  readonly machine: Machine;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly processes: number;
  readonly poolSize: number;
  readonly cases: readonly DbosCase[];
  /** The measurements of a second shop, which runs with `orders.batching=false`. Absent in older result files. */
  readonly unbatchedCases?: readonly DbosCase[];
}

/** Compares DBOS with the shop's saga, first with the shop's batching on, and then with it off, as DBOS does not batch. */
export async function benchDbos(options: DbosBenchOptions, progress: Progress): Promise<DbosBenchResult> {
  const { seconds, warmUp, processes, poolSize } = options;
  const version = await progress.step('install DBOS', installDbos);
  const found = describeMachine({});
  const machine = { ...found, versions: { ...found.versions, DBOS: version } };
  const cases = await measureShop(true, options, progress);
  const unbatchedCases = await measureShop(false, options, progress);
  return { machine, seconds, warmUpSeconds: warmUp, processes, poolSize, cases, unbatchedCases };
}

/** Runs DBOS on the PostgreSQL cluster of a shop, and applies the same load to DBOS and to the shop in turn. */
function measureShop(batching: boolean, options: DbosBenchOptions, progress: Progress): Promise<DbosCase[]> {
  const { processes, poolSize, clients } = options;
  return withShop({ stage: coordinatedStage, progress, values: { orders: { batching } } }, async (shop) => {
    const saga = await OrderMeasure.prepare(shop, requirePgbench(), Math.max(...clients));
    const dbos = new DbosShop(await BenchShop.findPort(), saga.database);
    try {
      await progress.step('start DBOS', () => dbos.start(processes, poolSize));
      const sides: Sides = {
        saga: (count, length) => saga.placeOrders('saga', count, length),
        dbos: (count, length) => dbos.placeOrders(count, length),
      };
      return await measureInTurn(sides, options, progress);
    } finally {
      dbos.stop();
      saga.close();
    }
  });
}

async function measureInTurn(sides: Sides, options: RoundOptions, progress: Progress): Promise<DbosCase[]> {
  for (const [side, placeOrders] of Object.entries(sides))
    await progress.step(`${side}: warm-up`, () => placeOrders(Math.max(...options.clients), options.warmUp));
  const cases = options.clients.map((clients): DbosCase => ({ clients, rounds: [] }));
  for (let round = 1; round <= options.rounds; round++) {
    for (const { clients, rounds } of cases) {
      const measure = (side: Side): Promise<Rate> =>
        progress.step(`${side}, clients: ${clients}, round ${round} of ${options.rounds}`, async () =>
          rateOf(side, await sides[side](clients, options.seconds)),
        );
      // The second side meets the log and the vacuum that the first has caused, so they take turns at being first.
      rounds.push(
        round % 2 === 1
          ? { saga: await measure('saga'), dbos: await measure('dbos') }
          : { dbos: await measure('dbos'), saga: await measure('saga') },
      );
    }
  }
  return cases;
}

/** Only confirmed orders count. A pending order (202) is a late one, and any other response spoils the comparison. */
function rateOf(side: Side, { perSecond, p50Ms, p99Ms, statuses }: LoadResult): Rate {
  if (Object.keys(statuses).some((status) => status !== '201' && status !== '202'))
    throw new Failure(`Orders of ${side} failed. Responses by status: ${JSON.stringify(statuses)}`);
  return { ordersPerSecond: perSecond, p50Ms, p99Ms };
}
