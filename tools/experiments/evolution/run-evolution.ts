import type { Evolution, MatrixRow, MatrixRun, StageFigures } from '#contract/console/evolution.js';
import type { TrialPhase } from '#contract/console/experiment.js';
import { withCleanup } from '#hosts/cleanup.js';
import { requireResponses } from '#hosts/observe/require-responses.js';
import { invariant } from '#protocols/assert.js';
import type { Variant } from '../file/experiment.js';
import { definitionOf } from '../figures/catalogue.js';
import { keyOf, type Figure, type TimeWindow } from '../figures/figure.js';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { describeRecording, settleMs } from '../run-experiment.js';
import { OwnShops } from '../shop/own-shops.js';
import { runTrialIn, type Trial } from '../trial/run-trial.js';
import {
  experimentOf,
  gainRows,
  pressureNames,
  priceRows,
  rate,
  type PressureName,
  type RowDefinition,
} from './pressures.js';
import { measureStageCapacity, toCapacityRow, type StageCapacity } from './stage-capacity.js';
import { figuresOf } from './stage-figures.js';

export interface EvolutionOptions {
  readonly stages: readonly number[];
  /** `instance-dies` runs with any of them. */
  readonly pressures: readonly PressureName[];
  /** Shops of each stage whose capacity is measured; may be 0. */
  readonly capacityShops: number;
  /** Duration of the load during which an instance dies. */
  readonly seconds: number;
  /** Shows the progress of a stage. */
  readonly step: <T>(title: string, work: (report: (text: string) => void) => Promise<T>) => Promise<T>;
  /** Receives the stages that were complete at Ctrl-C. */
  readonly onInterrupt: (partial: Evolution) => void;
}

/** The load, the timeline and the figures of a shipped experiment, for any stage. */
interface Pressure {
  readonly name: PressureName;
  readonly variant: Variant;
  readonly figures: readonly Figure[];
}

interface StageResult {
  readonly figures: StageFigures;
  readonly runs: readonly MatrixRun[];
}

/** Puts one stage after another under the same pressures, on this machine. */
export function runEvolution({
  stages,
  pressures: names,
  capacityShops,
  seconds,
  step,
  onInterrupt,
}: EvolutionOptions): Promise<Evolution> {
  const first = withDuration(readPressure('instance-dies'), seconds * 1_000);
  const others = pressureNames.filter((name) => name !== first.name && names.includes(name));
  const pressures = names.length === 0 ? [] : [first, ...others.map(readPressure)];
  return withCleanup(async (cleanup) => {
    const shops = new OwnShops(cleanup);
    const results: StageResult[] = [];
    const capacities: StageCapacity[] = [];
    const summarize = (): Evolution => {
      const runs = results.flatMap((result) => result.runs);
      const { rate: requestsPerSecond, scenario } = first.variant.load;
      return {
        ...describeRecording(),
        // The weights of this experiment add up to 100.
        load: {
          requestsPerSecond,
          percent: { ...scenario, order: scenario.order ?? 0 },
          seconds,
        },
        ...(capacities.length > 0 && {
          capacity: toCapacityRow(capacities.map(({ capacity }) => capacity)),
          sale: toCapacityRow(
            capacities.map(({ sale }) => sale),
            'sale',
          ),
        }),
        stages: results.map(({ figures }) => figures),
        matrix: [...gainRows, ...priceRows].flatMap((row) => toRow(row, pressures, runs)),
        runs,
      };
    };
    cleanup.onInterrupt(() => onInterrupt(summarize()));
    for (const stage of stages)
      await step(`stage ${stage}`, async (report) => {
        if (capacityShops > 0)
          capacities.push(await measureStageCapacity(stage, capacityShops, shops, report));
        if (pressures.length > 0) results.push(await measureStage(stage, pressures, shops, report));
      });
    return summarize();
  });
}

function readPressure(name: PressureName): Pressure {
  const { variants, figures } = readExperiment(openShipped(experimentOf[name]));
  const [variant] = variants;
  invariant(variant !== undefined, 'each experiment has a variant');
  return { name, variant, figures };
}

/** Stretches all times of a pressure, so that its load has this duration. */
function withDuration({ name, variant, figures }: Pressure, duration: number): Pressure {
  const scale = (ms: number): number => Math.round((ms * duration) / variant.load.duration);
  const scaleWindow = ({ fromMs, toMs }: TimeWindow): TimeWindow => ({
    fromMs: scale(fromMs),
    toMs: scale(toMs),
  });
  const steps = variant.steps.map((step) => {
    const forMs = scale(step.forMs ?? 0);
    return { ...step, atMs: scale(step.atMs), forMs, action: { ...step.action, forMs } };
  });
  return {
    name,
    variant: { ...variant, load: { ...variant.load, duration }, steps },
    figures: figures.map((figure) => ({ ...figure, during: figure.during && scaleWindow(figure.during) })),
  };
}

async function measureStage(
  stage: number,
  pressures: readonly Pressure[],
  shops: OwnShops,
  tell: (text: string) => void,
): Promise<StageResult> {
  const trials: Trial[] = [];
  const runs: MatrixRun[] = [];
  for (const { name, figures, ...pressure } of pressures) {
    const report = (phase: TrialPhase, detail: string): void => tell(`${name}, ${phase} ${detail}`.trimEnd());
    const variant = { ...pressure.variant, stage };
    const trial = await runTrialIn(shops, variant, { figures, settleMs: settleMs.usual, report });
    const { order: _order, course, ...kept } = trial.report;
    trials.push(trial);
    runs.push({ experiment: experimentOf[name], stage, ...kept, course: { ...course, servedBy: {} } });
    // Half-done orders would break the invariants of the following runs.
    if (kept.invariants?.ok !== true || (kept.figures['half-done-orders'] ?? 0) > 0) await shops.discard();
  }
  await shops.discard();
  invariant(trials[0] !== undefined, 'an instance dies at every stage');
  return { figures: toStageFigures(stage, trials[0]), runs };
}

function toStageFigures(
  stage: number,
  { load, report: { course, figures, invariants } }: Trial,
): StageFigures {
  requireResponses(load.total.latency.count, `the load at stage ${stage}`, load.total.errors);
  const { targets: [killed = ''] = [], fromMs: killedAtMs = 0 } = course.marks[0] ?? {};
  return {
    stage,
    ...figuresOf(load, killedAtMs),
    killed,
    killedAtMs,
    processes: figures['processes'] ?? 0,
    memoryMb: figures['memory'] ?? 0,
    invariants: { ok: invariants?.ok ?? false, count: invariants?.count ?? 0 },
  };
}

function toRow(row: RowDefinition, pressures: readonly Pressure[], runs: readonly MatrixRun[]): MatrixRow[] {
  const figure = pressures.find(({ name }) => name === row.run)?.figures[row.figure];
  if (figure === undefined) return [];
  const { id, pressure, measure, limits } = row;
  const experiment = experimentOf[row.run];
  const cells = runs
    .filter((run) => run.experiment === experiment)
    .map(({ stage, figures, doubts }) => {
      const value = figures[keyOf(figure)] ?? null;
      return { stage, value, rating: rate(row, value, doubts.length > 0) };
    });
  return [
    {
      id,
      pressure,
      measure,
      isGain: gainRows.includes(row),
      experiment,
      unit: definitionOf(figure).unit,
      ...(limits !== undefined && { limit: limits.good }),
      cells,
    },
  ];
}
