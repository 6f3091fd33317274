import type { CustomerSession } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import type { TrialPhase, TrialReport } from '#contract/console/experiment.js';
import type { Target } from '#hosts/disturbance.js';
import { besideLoad } from '#hosts/load/beside-load.js';
import { planShopLoad, type ShopLoad } from '#hosts/load/shop-load.js';
import type { CpuUse } from '#hosts/observe/cpu-use.js';
import { checkInvariants } from '#hosts/observe/invariants.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { LoadResult } from '#load/load-result.js';
import type { LoadProgress } from '#load/run-load.js';
import { toMix } from '#load/scenarios.js';
import type { RateShape } from '#load/schedule/rate-shape.js';
import type { Variant } from '../file/experiment.js';
import { definitionOf, measureFigure, type FigureSource } from '../figures/catalogue.js';
import { courseOf } from '../figures/course.js';
import { keyOf, type Figure } from '../figures/figure.js';
import type { Observation } from '../figures/observation.js';
import type { Load } from '../file/schema.js';
import type { ExperimentShop, ShopProvider } from '../shop/experiment-shop.js';
import { Adjustments } from './adjustments.js';
import { awaitRecovery, measureSize, readSettledOrders } from './aftermath.js';
import { watchDatabaseWork } from './database-work.js';
import { doubtsOfLoad, probeCpu, watchCpu } from './doubts.js';
import { findHitOrder } from './hit-order.js';
import { prepareOwnReads } from './own-reads.js';
import { runTimeline, type TimelineResult } from './timeline.js';

export interface TrialOptions {
  readonly figures: readonly Figure[];
  /** The time after the load that pending orders get for their end. */
  readonly settleMs: number;
  readonly report: (phase: TrialPhase, detail: string) => void;
}

export interface Trial {
  readonly report: TrialReport;
  readonly load: LoadResult;
}

const shapeSteps = 5;
const wavePeriods = 3;

/** A failure before the first request of the load. Another attempt distorts no figure. */
class SetUpFailure extends Failure {}

const maxSetUps = 3;

/** Opens the shop of a variant, and runs a trial. A set-up that fails is repeated, in a new shop if that is possible. */
export async function runTrialIn(
  shops: ShopProvider,
  variant: Variant,
  options: TrialOptions,
): Promise<Trial & { readonly stage: number }> {
  for (let attempt = 1; ; attempt++) {
    try {
      const shop = await asSetUp(openHealthy(shops, variant, options));
      return { ...(await runTrial(shop, variant, options)), stage: shop.stage };
    } catch (error) {
      if (!(error instanceof SetUpFailure)) throw error;
      if (attempt === maxSetUps) throw new Failure(describeSetUps(error, shops), { cause: error });
      options.report('stop', `the set-up failed, and is repeated: ${error.message.split('\n')[0]}`);
      await shops.discard();
    }
  }
}

function describeSetUps({ message }: Failure, { target }: ShopProvider): string {
  const advice =
    target === undefined
      ? 'If this machine is busy, stop other programs and run it again. `tristate doctor` checks the installation.'
      : `Check the shop at ${target} with \`tristate status\`, and run it again.`;
  return `The set-up of a trial failed ${maxSetUps} times. ${advice}\nThe last failure: ${message}`;
}

async function asSetUp<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof Failure ? new SetUpFailure(error.message, { cause: error }) : error;
  }
}

async function openHealthy(
  shops: ShopProvider,
  variant: Variant,
  { report }: TrialOptions,
): Promise<ExperimentShop> {
  const shop = await shops.open(variant, report);
  if (await awaitRecovery(shop)) return shop;
  throw new Failure('The shop did not become healthy within a minute.');
}

interface SetUp {
  readonly plan: LoadPlan;
  readonly customers: readonly CustomerSession[];
  readonly adjustments: Adjustments;
  readonly targets: readonly Target[];
  readonly watchOwnReads: Awaited<ReturnType<typeof prepareOwnReads>> | undefined;
}

const needs = (figures: readonly Figure[], ...sources: FigureSource[]): boolean =>
  figures.some((one) => sources.includes(definitionOf(one).source));

async function setUp(
  shop: ExperimentShop,
  variant: Variant,
  { figures, report }: TrialOptions,
): Promise<SetUp> {
  const { host } = shop;
  const { strategy, consistency } = variant.load;
  const adjustments = new Adjustments(host);
  try {
    for (const adjustment of variant.adjustments) await adjustments.add(adjustment);
    // Without a control plane, the shop has started with the strategy.
    if (strategy !== undefined && host.can.has('control-plane'))
      await adjustments.add({ verb: 'balance', change: { frontDoor: strategy } });
    report('visitors', '');
    const visitors = await planShopLoad(host.shop, toShopLoad(variant.load, shop.otherUrls));
    const watchOwnReads = needs(figures, 'own-reads')
      ? await prepareOwnReads(host.shop, consistency)
      : undefined;
    return { ...visitors, adjustments, watchOwnReads, targets: await host.listTargets() };
  } catch (error) {
    // The next attempt would take these changes for the shop's own settings.
    await adjustments.restore().catch(() => undefined);
    throw error;
  }
}

/** Runs the load and the timeline of a variant once, lets the shop settle, and computes the figures. */
export async function runTrial(
  shop: ExperimentShop,
  variant: Variant,
  options: TrialOptions,
): Promise<Trial> {
  const { host } = shop;
  const { figures, settleMs, report } = options;
  const prepared = await asSetUp(setUp(shop, variant, options));
  const { customers, adjustments } = prepared;
  const cpuBefore = await probeCpu(shop);
  const { timeline, cpu, ...underLoad } = await observe(shop, variant, prepared, options);
  const size = await measureSize(shop);
  report('settle', '');
  await awaitRecovery(shop);
  await adjustments.restore();
  const orders = await readSettledOrders(customers, settleMs);
  const seen = { ...underLoad, size, orders };
  const order = await findHitOrder(host.control, seen, timeline.marks);
  const verdict = await checkInvariants(host.control);
  const allCpu = [...cpuBefore, ...cpu, ...(await probeCpu(shop))];
  const broken =
    verdict?.laws.filter(({ ok }) => !ok).map(({ name, actual }) => `${name} (found: ${actual})`) ?? [];
  return {
    load: seen.load,
    report: {
      figures: Object.fromEntries(figures.map((figure) => [keyOf(figure), measureFigure(figure, seen)])),
      course: courseOf(seen, timeline.marks),
      invariants: verdict === undefined ? null : { ok: verdict.ok, count: verdict.laws.length, broken },
      doubts: [...doubtsOfLoad(seen.load, allCpu), ...timeline.doubts],
      ...(order !== undefined && { order }),
    },
  };
}

function toShopLoad(load: Load, otherUrls: readonly string[]): ShopLoad {
  const { clients, seed, protocol, consistency, headers, 'hot-client': hotClientShare } = load;
  return {
    mix: toMix(load.scenario),
    shape: shapeOf(load),
    durationMs: load.duration,
    warmUpMs: load['warm-up'],
    timeoutMs: load.timeout,
    otherPorts: otherUrls.map((url) => Number(new URL(url).port)),
    keepLog: true,
    seed,
    clients,
    protocol,
    consistency,
    headers,
    ...(hotClientShare !== undefined && { hotClientShare }),
  };
}

function shapeOf({ shape: kind, rate, peak = rate, duration }: Load): RateShape {
  if (kind === 'constant') return { kind, rate };
  if (kind === 'steps') return { kind, rate, peak, steps: shapeSteps };
  return kind === 'wave' ? { kind, rate, peak, periodMs: duration / wavePeriods } : { kind, rate, peak };
}

type UnderLoad = Pick<Observation, 'ownReads' | 'database'> & {
  readonly load: LoadResult;
  readonly timeline: TimelineResult;
  readonly cpu: readonly CpuUse[];
};

/** Runs the load, and beside it the timeline and the observers that the figures need. */
async function observe(
  shop: ExperimentShop,
  { steps, load: { pods } }: Variant,
  { plan, adjustments, targets, watchOwnReads }: SetUp,
  { figures, report }: TrialOptions,
): Promise<UnderLoad> {
  const seconds = plan.durationMs / 1_000;
  const onProgress = ({ atMs }: LoadProgress): void =>
    report('load', atMs < 0 ? 'warm-up' : `${Math.min(seconds, Math.round(atMs / 1_000))} of ${seconds} s`);
  report('load', 'warm-up');
  const { load, done } = await besideLoad(
    shop.host,
    plan,
    (clock) =>
      Promise.all([
        runTimeline(steps, { shop, targets, adjustments }, clock),
        watchOwnReads?.(clock),
        needs(figures, 'metrics', 'postgres') ? watchDatabaseWork(shop, targets, clock) : undefined,
        watchCpu(shop, clock),
      ]),
    { onProgress, send: pods === undefined ? undefined : shop.loadInCluster?.(pods) },
  );
  const [timeline, ownReads, database, cpu] = done;
  return { load, timeline, ownReads, database, cpu };
}
