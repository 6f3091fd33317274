import { availableParallelism } from 'node:os';
import type { LadderVariant } from '#contract/console/evolution.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { overlay, type Mapping } from '#launcher/plan/values/mapping.js';
import { planMachines } from '#launcher/plan/values/plan-machines.js';
import { invariant } from '#protocols/assert.js';
import type { Variant } from '../file/experiment.js';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';

/**
 * The experiment file of each workload under which capacity is measured. `stage-capacity` also defines how each stage's
 * shop is configured. From `stage-sale`, only the load is used.
 */
export const experimentOf = { capacity: 'stage-capacity', sale: 'stage-sale' } as const;
export type Workload = keyof typeof experimentOf;

/**
 * One configuration of the shop whose capacity is measured: a stage, or a variant of a stage. The series of all these
 * measurements is called the capacity ladder, and each configuration is one of its steps.
 */
export interface LadderStep {
  readonly stage: number;
  readonly variant?: LadderVariant;
  readonly shop: Variant;
}

/** The number of cores that the variant `large-machine` leaves free for the load tester. */
const loadTesterCores = 0.5;

const readVariants = (workload: Workload): readonly Variant[] =>
  readExperiment(openShipped(experimentOf[workload])).variants;

/** Returns the variant of a stage from the workload's experiment, or its first variant if no stage is given. */
export function readLadderVariant(workload: Workload, stage?: number): Variant {
  const variant = readVariants(workload).find((one) => stage === undefined || one.stage === stage);
  invariant(variant !== undefined, 'the experiment has a variant for each stage');
  return variant;
}

/**
 * Returns the configurations whose capacity is measured: the ten stages and three variants. `shared-cluster` and
 * `no-batching` each turn off one feature of their stage, to isolate its effect. `large-machine` runs stage 2 on one
 * large machine, for comparison.
 */
export function listLadderSteps(computerCores = availableParallelism()): LadderStep[] {
  const vary = (stage: number, variant: LadderVariant, changes: Mapping): LadderStep => {
    const shop = readLadderVariant('capacity', stage);
    return { stage, variant, shop: { ...shop, values: overlay(shop.values, changes) } };
  };
  const cpu = Math.min(coresOfStage(10), computerCores - loadTesterCores);
  const variants = [
    vary(8, 'shared-cluster', { postgres: { layout: 'shared' } }),
    vary(10, 'no-batching', { orders: { batching: false } }),
  ];
  return [
    ...readVariants('capacity').flatMap((shop) => [
      ...variants.filter(({ stage }) => stage === shop.stage),
      { stage: shop.stage ?? 0, shop },
    ]),
    vary(2, 'large-machine', { machines: { cpu }, postgres: { placement: 'beside' } }),
  ];
}

/** Returns the total CPU quota, in cores, of the simulated machines on which a stage runs while its capacity is measured. */
function coresOfStage(stage: number): number {
  const own = { values: readLadderVariant('capacity', stage).values, sources: [], notices: [] };
  const { values } = shopValues({ stage, own });
  const machines = planMachines(values, planStage(values).nodes);
  return Math.round(100 * machines.reduce((sum, { cores }) => sum + cores, 0)) / 100;
}

/** Returns the name of one measurement in the journal and in progress messages, such as `stage 10, no-batching, shop 2`. */
export function keyOfShop({ stage, variant }: LadderStep, round: number): string {
  return `stage ${stage}${variant === undefined ? '' : `, ${variant}`}, shop ${round}`;
}
