import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { defaultWeights, type ScenarioWeights } from '#load/scenarios.js';
import { describeMachine } from '../report/machine.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { ClosedLoop } from './closed-loop.js';
import type { ScalingPlan, SplitResult } from './scaling-result.js';
import { sideBySide, type SideLoad } from './side-by-side.js';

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
  const sides = [4, 5].map((stage) => ({ stage, values: { machines: { cpu: plan.cores } } }));
  const sideLoads = loads.map(({ load, weights, hasSession }, index): SideLoad => ({
    ...plan,
    title: load,
    connections,
    // The first load contains all kinds of requests, so later loads need only a short warm-up. A load with `X-Session`
    // needs a long warm-up too, because the first load does not run the code that handles sessions.
    warmUpSeconds: plan.warmUpSeconds * (index === 0 || hasSession ? 2 : 1 / 3),
    open: async (shop) => {
      // A shop without replicas issues no tokens.
      const hasToken = hasSession && shop.replicaPorts.length > 0;
      return ClosedLoop.open(shop, weights, hasToken ? { 'X-Session': await newSession(shop) } : undefined);
    },
  }));
  const cases = (await sideBySide(sides, sideLoads, progress)).flatMap(([before, after], index) =>
    before!.runs.map((stage4, run) => ({ load: loads[index]!.load, stage4, stage5: after!.runs[run]! })),
  );
  return { machine, plan, cases };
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
