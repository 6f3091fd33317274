import type { Progress } from '#bootstrap/shared/progress.mjs';
import { requirePgbench } from '../find-tools.js';
import type { Skew } from '../limit/order-script.js';
import { coordinatedStage, warmUpClients } from '../order/order-bench.js';
import { OrderMeasure } from '../order/order-measure.js';
import type { RoundOptions } from '../order/order-options.js';
import { withShop } from '../shop/with-shop.js';
import { describeMachine } from '../report/machine.js';
import { countsBetween } from './commit-counts.js';
import {
  summarizeCommits,
  type CommitBenchResult,
  type CommitCase,
  type CommitFigures,
  type CommitRound,
} from './commit-result.js';

export interface CommitBenchOptions extends RoundOptions {
  readonly only: readonly CommitCase[];
  readonly skew: readonly Skew[];
}

interface PlannedCase {
  readonly name: CommitCase;
  readonly skew: Skew;
  readonly clients: number;
  readonly rounds: CommitRound[];
}

/**
 * Measures every commit protocol under each skew: orders for random products, and orders that all buy the same product. A
 * second shop, with batching turned off, repeats the measurements of the first skew in `options.skew`.
 */
export async function benchCommits(
  options: CommitBenchOptions,
  progress: Progress,
): Promise<CommitBenchResult> {
  const machine = describeMachine({ pgbench: requirePgbench() });
  const cases = await measureShop(true, options, progress);
  const unbatchedCases = await measureShop(false, { ...options, skew: options.skew.slice(0, 1) }, progress);
  return { machine, seconds: options.seconds, warmUpSeconds: options.warmUp, cases, unbatchedCases };
}

function measureShop(
  batching: boolean,
  options: CommitBenchOptions,
  progress: Progress,
): Promise<CommitFigures[]> {
  const { clients, rounds, seconds, warmUp, only, skew: skews } = options;
  return withShop({ stage: coordinatedStage, progress, values: { orders: { batching } } }, async (shop) => {
    const measure = await OrderMeasure.prepare(shop, requirePgbench());
    try {
      for (const name of only) {
        await progress.step(`${name}: warm-up`, () => measure.placeOrders(name, warmUpClients, warmUp));
      }
      const planned: PlannedCase[] = only.flatMap((name) =>
        skews.flatMap((skew) => clients.map((count) => ({ name, skew, clients: count, rounds: [] }))),
      );
      for (let round = 1; round <= rounds; round++) {
        for (const one of planned) {
          const title = `${one.name}, ${one.skew}, ${one.clients} clients, round ${round} of ${rounds}`;
          one.rounds.push(await progress.step(title, () => commitRound(measure, one, seconds)));
        }
      }
      return planned.map((one) =>
        summarizeCommits(one.name, one.skew, coordinatedStage, one.clients, one.rounds),
      );
    } finally {
      measure.close();
    }
  });
}

async function commitRound(
  measure: OrderMeasure,
  { name, skew, clients }: PlannedCase,
  seconds: number,
): Promise<CommitRound> {
  const limitPerSecond = await measure.runLimit(name, clients, seconds, skew);
  const before = await measure.readCounts();
  const result = await measure.placeOrders(name, clients, seconds, skew);
  const after = await measure.readCounts();
  const answered = Object.values(result.statuses).reduce((sum, count) => sum + count, 0);
  return {
    limitPerSecond,
    ordersPerSecond: result.perSecond,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    statuses: result.statuses,
    loadCpuShare: result.cpuShare,
    cpuMsPerOrder: Object.fromEntries(
      Object.entries(result.cpuSeconds).map(([part, value]) => [
        part,
        (value * 1000) / Math.max(1, answered),
      ]),
    ),
    perOrder: countsBetween(before, after, answered),
  };
}
