import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { Progress } from '#bootstrap/progress.mjs';
import { Failure } from '#client/failure.js';
import type { ComparedShop, Comparison, ComparisonName } from '#contract/console/comparison.js';
import { median } from '#load/median.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { sumOf, valuesOf } from '../report/section.js';
import { ClosedLoop } from '../scaling/closed-loop.js';
import { sideBySide, type SideLoad, type SideResult } from '../scaling/side-by-side.js';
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

/** A multiple of the three instances among which the clients choose at stage 3. */
export const connections = 48;
const warmUpSeconds = 5;

export async function benchStep({ name, runs, seconds }: StepPlan, progress: Progress): Promise<StepResult> {
  const { condition, sides: shops, weights, warmUps, maxPaths = Infinity, isOnTwoCores } = steps[name];
  const machine = describeMachine({});
  if (isOnTwoCores) confineToTwoCores(progress);
  const open: SideLoad['open'] = async (shop) =>
    (await ClosedLoop.open(shop, weights, undefined, connections)).withPaths(maxPaths);
  const load = { title: name, runs, seconds, warmUpSeconds, warmUps, connections, open };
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
  const ratio = { median: median(ratios), min: Math.min(...ratios), max: Math.max(...ratios) };
  return { before: summarize(before), after: summarize(after), ratio };
}

function summarize({ stage, runs, processes, memoryBytes, loneMs }: MeasuredShop): ComparedShop {
  const names = runs.map(({ bottleneck }) => bottleneck);
  const countOf = (name: string): number => names.filter((other) => other === name).length;
  return {
    stage,
    perSecond: median(valuesOf(runs, 'perSecond')),
    failed: sumOf(runs.map(({ failed, unconfirmed }) => failed + unconfirmed)),
    bottleneck: names.reduce((most, name) => (countOf(name) > countOf(most) ? name : most)),
    processes,
    memoryMb: Math.round(memoryBytes / 2 ** 20),
    loneMs,
  };
}
