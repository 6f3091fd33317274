import { Failure } from '#client/failure.js';
import type { Evolution, MatrixRow, MatrixRun, Origin, StageFigures } from '#contract/console/evolution.js';
import type { TrialPhase } from '#contract/console/experiment.js';
import { withCleanup } from '#shop-access/cleanup.js';
import { requireResponses } from '#shop-access/observe/require-responses.js';
import { chartFolder } from '#launcher/repository.js';
import { stageNumbers } from '#launcher/plan/topology.js';
import { invariant } from '#protocols/assert.js';
import type { Variant } from '../file/experiment.js';
import { definitionOf, type Figure } from '../figures/catalogue.js';
import { keyOf } from '../figures/figure.js';
import type { TimeWindow } from '../figures/observation.js';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { withCapacity } from '../file/read-variants.js';
import type { Source } from '../file/source.js';
import { describeRecording, settleMs } from '../run-experiment.js';
import type { ShopProvider } from '../shop/experiment-shop.js';
import { OwnShops } from '../shop/own-shops.js';
import { measureCapacity } from '../trial/capacity.js';
import { runTrialIn, type Trial } from '../trial/run-trial.js';
import type { SetUpOptions } from '../trial/set-up.js';
import { isStarved, type Journal } from './journal.js';
import {
  experimentOf,
  gainRows,
  pressureNames,
  priceRows,
  rate,
  unguardedVariantOf,
  type PressureName,
  type RowDefinition,
} from './pressures.js';
import { figuresOf } from './stage-figures.js';
import { inLanguage, type Text } from '../phrases.js';

export interface EvolutionOptions {
  readonly stages: readonly number[];
  readonly pressures: readonly PressureName[];
  /** Duration of the load during which an instance dies. */
  readonly seconds: number;
  /** Stores each finished measurement. Measurements that the journal already has are skipped. */
  readonly journal: Journal;
  /** Runs the measurement of one stage, and shows its progress under `title`. */
  readonly step: <T>(title: string, work: (report: (text: string) => void) => Promise<T>) => Promise<T>;
  /** Receives the measurements that were complete at Ctrl-C. */
  readonly onInterrupt: (partial: Evolution) => void;
}

/** The load, the timeline and the figures of a shipped experiment, for any stage. */
interface Pressure {
  readonly name: PressureName;
  readonly source: Source;
  readonly variant: Variant;
  readonly unguarded: Variant | undefined;
  readonly figures: readonly Figure[];
}

/** The journal's entry for one fault or overload experiment at one stage. Only `instance-dies` has `figures`. */
interface PressureResult {
  readonly run: MatrixRun;
  readonly figures?: StageFigures;
  /** The figures of the pressure's unguarded variant. */
  readonly unguarded?: MatrixRun['figures'];
}

/** The shops of a measurement, the journal for its result, and a function that shows its progress. */
interface Workbench {
  readonly shops: ShopProvider;
  readonly journal: Journal;
  readonly tell: (text: string) => void;
}

const keyOfRun = ({ name }: Pressure, stage: number): string => `${name} at stage ${stage}`;

/** Runs the same fault and overload experiments, which the code calls pressures, against one stage after another. */
export function runEvolution(options: EvolutionOptions): Promise<Evolution> {
  const { stages, pressures: names, seconds, journal, step, onInterrupt } = options;
  const first = withDuration(readPressure('instance-dies'), seconds * 1_000);
  const pressures = pressureNames
    .filter((name) => names.includes(name))
    .map((name) => (name === first.name ? first : readPressure(name)));
  const summarize = (): Evolution => {
    const results = stageNumbers(chartFolder)
      .map((stage) => pressures.map((pressure) => journal.find<PressureResult>(keyOfRun(pressure, stage))))
      .flatMap((ofStage) => (ofStage.every((result) => result !== undefined) ? ofStage : []));
    const origin = { ...describeRecording(), recordedAt: journal.updatedAt };
    const { rate: requestsPerSecond, scenario } = first.variant.load;
    return {
      ...origin,
      // The scenario weights in this experiment's file add up to 100, so they can be used as percentages.
      load: { requestsPerSecond, percent: { ...scenario, order: scenario.order ?? 0 }, seconds },
      stages: results.flatMap(({ figures }) => figures ?? []),
      matrix: [...gainRows, ...priceRows].flatMap((row) => toRow(row, pressures, results, origin)),
      runs: results.map(({ run }) => run),
    };
  };
  return withCleanup(async (cleanup) => {
    const shops = new OwnShops(cleanup);
    cleanup.onInterrupt(() => onInterrupt(summarize()));
    for (const stage of stages) {
      const missing = pressures.filter((pressure) => !journal.isDone(keyOfRun(pressure, stage)));
      if (missing.length > 0)
        await step(`stage ${stage}`, (tell) => measureStage(stage, missing, { shops, journal, tell }));
    }
    return summarize();
  });
}

function readPressure(name: PressureName): Pressure {
  const { source, variants, figures } = readExperiment(openShipped(experimentOf[name]));
  const [variant] = variants;
  invariant(variant !== undefined, 'each experiment has a variant');
  const unguarded = variants.find((one) => one.name === unguardedVariantOf[name]);
  return { name, source, variant, unguarded, figures };
}

/** Stretches all times of a pressure, so that its load has this duration. */
function withDuration(pressure: Pressure, duration: number): Pressure {
  const { variant, figures } = pressure;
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
    ...pressure,
    variant: { ...variant, load: { ...variant.load, duration }, steps },
    figures: figures.map((figure) => ({ ...figure, during: figure.during && scaleWindow(figure.during) })),
  };
}

async function measureStage(stage: number, pressures: readonly Pressure[], bench: Workbench): Promise<void> {
  const { shops, journal, tell } = bench;
  for (const pressure of pressures) {
    const { name, figures } = pressure;
    const report = (phase: TrialPhase, detail: Text): void =>
      tell(`${name}, ${phase} ${inLanguage('en', detail)}`.trimEnd());
    const variant = await variantAt(stage, pressure, bench, report);
    const options = { figures, settleMs: settleMs.usual, report };
    const trial = await runTrialIn(shops, variant, options);
    const unguarded =
      pressure.unguarded && (await runTrialIn(shops, { ...pressure.unguarded, stage }, options)).report;
    const { order: _order, latencies: _latencies, course, ...kept } = trial.report;
    const doubts = [...kept.doubts, ...(unguarded?.doubts ?? [])];
    const result: PressureResult = {
      run: { experiment: experimentOf[name], stage, ...kept, doubts, course: { ...course, servedBy: {} } },
      ...(name === 'instance-dies' && { figures: toStageFigures(stage, trial) }),
      ...(unguarded && { unguarded: unguarded.figures }),
    };
    journal.add(keyOfRun(pressure, stage), result, doubts);
    // Half-done orders would break the invariants of the following runs.
    if (kept.invariants?.ok !== true || (kept.figures['half-done-orders'] ?? 0) > 0) await shops.discard();
  }
  await shops.discard();
}

/**
 * Returns the variant that runs a fault or overload experiment against a stage. If the experiment gives its request
 * rate as a percentage of capacity, the stage gets its CPU quotas from `stage-capacity`. The percentage
 * does not refer to each stage's own capacity. It refers to the capacity of the experiment's first variant, which is
 * measured once, so all stages get the same rate.
 */
async function variantAt(
  stage: number,
  { name, source, variant }: Pressure,
  { shops, journal }: Workbench,
  report: SetUpOptions['report'],
): Promise<Variant> {
  if (variant.load.ofCapacity === undefined) return { ...variant, stage };
  const key = `capacity for ${name}`;
  if (journal.find(key) === undefined) {
    const { capacity, doubts } = await measureCapacity(shops, variant, report);
    // Do not store a measurement that other programs have disturbed. A resumed run would repeat it, and the remaining
    // stages would then get a different request rate than the earlier stages.
    if (isStarved(doubts))
      throw new Failure(
        `Other programs disturbed the search for the rate of ${name}. Stop them, and try again.`,
      );
    journal.add(key, capacity.rate);
  }
  const { values } =
    readExperiment(openShipped('stage-capacity')).variants.find((one) => one.stage === stage) ?? {};
  invariant(values !== undefined, 'stage-capacity has a variant for each stage');
  return withCapacity(source, { ...variant, stage, values }, journal.find<number>(key) ?? 0);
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

function toRow(
  row: RowDefinition,
  pressures: readonly Pressure[],
  results: readonly PressureResult[],
  origin: Origin,
): MatrixRow[] {
  const figure = pressures.find(({ name }) => name === row.run)?.figures[row.figure];
  if (figure === undefined) return [];
  const { id, pressure, measure, limits, note } = row;
  const experiment = experimentOf[row.run];
  const cells = results
    .filter(({ run }) => run.experiment === experiment)
    .map(({ run: { stage, figures, doubts }, unguarded }) => {
      const value = figures[keyOf(figure)] ?? null;
      return {
        stage,
        value,
        ...(note !== undefined && { unguarded: unguarded?.[keyOf(figure)] ?? null }),
        rating: rate(row, value, doubts.length > 0),
      };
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
      ...(note !== undefined && { note }),
      ...origin,
      cells,
    },
  ];
}
