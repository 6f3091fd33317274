import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import type { ComparedShop, Comparison, ComparisonName } from '#contract/console/comparison.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { sumOf } from '../report/section.js';
import { ClosedLoop } from '../scaling/closed-loop.js';
import { sideBySide, type SideLoad, type SideResult } from '../scaling/side-by-side.js';
import { withDatabases } from '../shop/shop-databases.js';
import { steps } from './steps.js';

export interface StepPlan {
  readonly name: ComparisonName;
  readonly runs: number;
  readonly seconds: number;
}

export interface StepResult {
  readonly machine: Machine;
  readonly plan: StepPlan;
  readonly comparison: Comparison;
  readonly sides: readonly SideResult[];
}

/** A multiple of the three instances of stage 3. More clients would make a small server thrash, and exaggerate a gain. */
export const usualClients = 24;
const warmUpSeconds = 5;

export async function benchStep({ name, runs, seconds }: StepPlan, progress: Progress): Promise<StepResult> {
  const { condition, sides: shops, weights, warmUps, maxPaths = Infinity, isOnTwoCores } = steps[name];
  const machine = describeMachine({});
  if (isOnTwoCores) confineToTwoCores(progress);
  const open: SideLoad['open'] = async (shop) => {
    // Otherwise autovacuum would reach the new catalogue, and change the query plans, at another time in each shop.
    if (weights.order === undefined)
      await withDatabases(shop, (databasesOf) =>
        databasesOf('inventory')[0]!.query('VACUUM ANALYZE inventory.products'),
      );
    return (await ClosedLoop.open(shop, weights, undefined, usualClients)).withPaths(maxPaths);
  };
  const load = { title: name, runs, seconds, warmUpSeconds, warmUps, connections: usualClients, open };
  const sides = (await sideBySide(shops, [load], progress)).flat();
  const [before, after] = sides.map((side, index) => ({ ...side, stage: shops[index]!.stage }));
  const comparison = { name, recordedAt: machine.date, condition, ...compare(before!, after!) };
  return { machine, plan: { name, runs, seconds }, comparison, sides };
}

/** The shops and the load inherit the CPU affinity of this process. */
function confineToTwoCores(progress: Progress): void {
  if (availableParallelism() > 2) spawnSync('taskset', ['-a', '-c', '-p', '0,1', String(process.pid)]);
  if (availableParallelism() !== 2)
    progress.line('! taskset could not give the benchmark two cores, so the recorded ratio does not apply');
}

type MeasuredShop = SideResult & { readonly stage: number };

/** Takes each ratio within an alternation, during which the computer's speed changes least. */
export function compare(
  before: MeasuredShop,
  after: MeasuredShop,
): Pick<Comparison, 'before' | 'after' | 'ratio'> {
  const ratios = after.runs.map(({ perSecond }, run) =>
    Number((perSecond / before.runs[run]!.perSecond).toFixed(2)),
  );
  if (!ratios.every(Number.isFinite))
    throw new Failure(
      `Stage ${before.stage} answered nothing in a run. Stop other programs, or raise --seconds.`,
    );
  const median = ratios.toSorted((one, other) => one - other)[Math.floor((ratios.length - 1) / 2)]!;
  const medianRun = ratios.indexOf(median);
  const agreeing = ratios.filter((ratio) => Math.sign(ratio - 1) === Math.sign(median - 1)).length;
  const ratio = {
    median,
    min: Math.min(...ratios),
    max: Math.max(...ratios),
    turns: ratios.length,
    agreeing,
  };
  return { before: summarize(before, medianRun), after: summarize(after, medianRun), ratio };
}

function summarize(
  { stage, runs, processes, memoryBytes, loneMs }: MeasuredShop,
  medianRun: number,
): ComparedShop {
  const names = runs.map(({ bottleneck }) => bottleneck);
  const countOf = (name: string): number => names.filter((other) => other === name).length;
  return {
    stage,
    perSecond: runs[medianRun]!.perSecond,
    failed: sumOf(runs.map(({ failed, unconfirmed }) => failed + unconfirmed)),
    bottleneck: names.reduce((most, name) => (countOf(name) > countOf(most) ? name : most)),
    processes,
    memoryMb: Math.round(memoryBytes / 2 ** 20),
    loneMs,
  };
}
