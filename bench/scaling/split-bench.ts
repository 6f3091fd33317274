import type { Progress } from '#bootstrap/progress.mjs';
import { Failure } from '#client/failure.js';
import { defaultWeights, type ScenarioWeights } from '#load/scenarios.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { withShop } from '../shop/with-shop.js';
import { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan, SplitResult } from './scaling-result.js';

const reads = { browse: 2, search: 2, 'hot-sku': 6 };
const loads: readonly { load: string; weights: ScenarioWeights; hasSession?: true }[] = [
  { load: 'default mix, with orders', weights: defaultWeights },
  { load: 'search', weights: { search: 1 } },
  { load: 'mixed reads', weights: reads },
  { load: 'mixed reads with `X-Session`', weights: reads, hasSession: true },
];
const connections = 24;

/** Stage 5 beside stage 4. Both shops run at the same time, and are measured alternately. */
export async function benchSplit(plan: ScalingPlan, progress: Progress): Promise<SplitResult> {
  const machine = describeMachine({});
  const values = { machines: { cpu: plan.cores } };
  const cases = await withShop({ stage: 4, progress, values }, (without) =>
    withShop({ stage: 5, progress, values }, (withReplicas) =>
      compare(without, withReplicas, plan, progress),
    ),
  );
  return { machine, plan, cases };
}

async function compare(
  without: BenchShop,
  withReplicas: BenchShop,
  { runs, seconds, warmUpSeconds }: ScalingPlan,
  progress: Progress,
): Promise<SplitResult['cases']> {
  const cases: SplitResult['cases'][number][] = [];
  for (const [index, { load, weights, hasSession }] of loads.entries()) {
    // Stage 4 issues no tokens.
    const headers = hasSession && { 'X-Session': await newSession(withReplicas) };
    const loops = [
      await ClosedLoop.open(without, weights),
      await ClosedLoop.open(withReplicas, weights, headers),
    ] as const;
    // The first load contains all kinds of requests, so later loads need only a short warm-up. A load with `X-Session`
    // needs a long warm-up too, because the first load does not run the code that handles sessions.
    const warmUp = index === 0 || hasSession ? 2 * warmUpSeconds : warmUpSeconds / 3;
    for (const loop of loops) await progress.step('warm-up', () => loop.warmUp(warmUp));
    for (let run = 0; run < runs; run++)
      await progress.step(load, async () => {
        const stage4 = await loops[0].measure(connections, seconds);
        cases.push({ load, stage4, stage5: await loops[1].measure(connections, seconds) });
      });
  }
  await withReplicas.checkInvariants();
  return cases;
}

/** The token of a client that has written. */
async function newSession({ port }: BenchShop): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}/api/accounts`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      owner: 'reader',
      password: 'a-password-of-the-benchmark',
      openingBalanceMinor: 0,
    }),
  });
  const token = response.headers.get('x-session');
  if (!response.ok || token === null)
    throw new Failure(`No session: ${response.status} ${await response.text()}`);
  return token;
}
