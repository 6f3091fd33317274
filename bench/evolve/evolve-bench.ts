import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { LauncherClient } from '#client/launcher-client.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveRun } from '#contract/evolve.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { listDifferences } from '../../tests/support/customer/customer-audit.js';
import { steadyOrders } from '../../tests/support/customer/plan.js';
import { TestCustomer } from '../../tests/support/customer/test-customer.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { withDatabases } from '../shop/shop-databases.js';
import { withShop } from '../shop/with-shop.js';
import { addOrders } from '../verify/verify-bench.js';
import type { EvolveBenchResult, EvolveCase } from './evolve-result.js';

export interface EvolvePlan {
  /** Runs from stage 4 to stage 10. */
  readonly runs: number;
  /** For each number, one run from stage 7 to stage 8 with so many past orders. */
  readonly orders: readonly number[];
}

type Way = Pick<EvolveCase, 'from' | 'to' | 'pastOrders'>;

const requestsPerSecond = 70;
const pastDays = 5;
const runTimeoutMs = 1_800_000;

export async function benchEvolve(
  { runs, orders }: EvolvePlan,
  progress: Progress,
): Promise<EvolveBenchResult> {
  const machine = describeMachine({});
  const ways: Way[] = [
    ...Array.from({ length: runs }, () => ({ from: 4, to: 10, pastOrders: 0 })),
    ...orders.map((pastOrders) => ({ from: 7, to: 8, pastOrders })),
  ];
  const cases: EvolveCase[] = [];
  for (const way of ways)
    cases.push(
      await withShop({ stage: way.from, progress, sheds: true }, (shop) => measure(shop, way, progress)),
    );
  return { machine, requestsPerSecond, cases };
}

/** @throws Failure if an order or money is lost or doubled */
async function measure(shop: BenchShop, way: Way, progress: Progress): Promise<EvolveCase> {
  const { pastOrders, from, to } = way;
  if (pastOrders > 0)
    await progress.step(`${pastOrders} past orders`, (report) =>
      withDatabases(shop, (databasesOf) => addOrders(databasesOf, pastOrders, pastDays, report)),
    );
  const customer = await TestCustomer.open(`http://127.0.0.1:${shop.port}`, steadyOrders);
  const { firstAttempts } = customer;
  customer.start({ requestsPerSecond, readsPerDeal: 4, retries: false });
  let run: EvolveRun;
  let slowest = { latencyMs: 0, endedAt: '' };
  try {
    run = await progress.step(`evolve from ${from} to ${to}`, (report) =>
      evolve(shop, to, (phase) => {
        report(phase);
        if (firstAttempts.maxLatencyMs > slowest.latencyMs)
          slowest = { latencyMs: firstAttempts.maxLatencyMs, endedAt: phase };
      }),
    );
    progress.line(`  the slowest request took ${Math.round(slowest.latencyMs)} ms: ${slowest.endedAt}`);
  } finally {
    await customer.stop();
  }
  const confirmedOrders = customer.confirmed.length;
  const differences = listDifferences(await progress.step('sums of the customers', () => customer.audit()));
  if (differences.length > 0)
    throw new Failure(`The shop differs from the ledgers of its customers: ${differences.join('; ')}`);
  const { count: requests, failures } = firstAttempts;
  if (failures.length > 0)
    progress.line(`! ${failures.length} requests failed: ${[...new Set(failures)].join(', ')}`);
  return {
    ...way,
    seconds: run.durationMs / 1_000,
    rowsMoved: run.rowsMoved,
    maxPauseMs: run.maxPauseMs,
    maxLatencyMs: Math.round(firstAttempts.maxLatencyMs),
    requests,
    failedRequests: failures.length,
    confirmedOrders,
  };
}

async function evolve(shop: BenchShop, to: number, report: (text: string) => void): Promise<EvolveRun> {
  const launcher = new LauncherClient(findLiveRun(shop.shop.state)?.acts?.port ?? 0, shop.adminToken);
  const begun = await launcher.evolve({ to });
  if ('refused' in begun) throw new Failure(begun.refused);
  const hasEnded = async (): Promise<EvolveRun | undefined> => {
    const run = await launcher.readEvolve();
    if ('refused' in run) throw new Failure(run.refused);
    const phase = run.steps.flatMap(({ phases }) => phases).find(({ state }) => state === 'running');
    report(`stage ${run.stage}, ${phase?.name ?? 'invariants'} ${phase?.detail ?? ''}`);
    return run.state === 'running' ? undefined : run;
  };
  const run = await waitFor(hasEnded, { timeoutMs: runTimeoutMs, intervalMs: 500 });
  if (run?.state !== 'done') throw new Failure(run?.error ?? 'The run has not ended.');
  if (run.invariants?.ok !== true)
    throw new Failure(`An invariant is violated: ${JSON.stringify(run.invariants)}`);
  return run;
}
