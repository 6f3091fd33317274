import type { Doubt, TrialPhase, TrialReport } from '#contract/console/experiment.js';
import { besideLoad } from '#hosts/load/beside-load.js';
import { planShopLoad, type ShopLoad } from '#hosts/load/shop-load.js';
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
import type { ExperimentShop } from '../shop/experiment-shop.js';
import { Adjustments } from './adjustments.js';
import { awaitRecovery, measureSize, readSettledOrders } from './aftermath.js';
import { watchDatabaseWork } from './database-work.js';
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

/** The load is late if more than this share of its requests left with more than this delay. */
const late = { share: 0.01, delayMs: 100 } as const;
const shapeSteps = 5;
const wavePeriods = 3;

/** Runs the load and the timeline of a variant once, lets the shop settle, and computes the figures. */
export async function runTrial(
  shop: ExperimentShop,
  variant: Variant,
  options: TrialOptions,
): Promise<Trial> {
  const { host } = shop;
  const { figures, settleMs, report } = options;
  const adjustments = new Adjustments(host);
  const { strategy } = variant.load;
  for (const adjustment of variant.adjustments) await adjustments.add(adjustment);
  // Without a control plane, the shop has started with the strategy.
  if (strategy !== undefined && host.can.has('control-plane'))
    await adjustments.add({ verb: 'balance', change: { frontDoor: strategy } });
  report('visitors', '');
  const { plan, customers } = await planShopLoad(host.shop, toShopLoad(variant.load, shop.otherUrls));
  const { timeline, ...underLoad } = await observe(shop, variant, { plan, adjustments }, options);
  const size = await measureSize(shop);
  report('settle', '');
  await awaitRecovery(shop);
  await adjustments.restore();
  const orders = await readSettledOrders(customers, settleMs);
  const seen = { ...underLoad, size, orders };
  const order = await findHitOrder(host.control, seen, timeline.marks);
  const verdict = await checkInvariants(host.control);
  const broken =
    verdict?.laws.filter(({ ok }) => !ok).map(({ name, actual }) => `${name} (found: ${actual})`) ?? [];
  return {
    load: seen.load,
    report: {
      figures: Object.fromEntries(figures.map((figure) => [keyOf(figure), measureFigure(figure, seen)])),
      course: courseOf(seen, timeline.marks),
      invariants: verdict === undefined ? null : { ok: verdict.ok, count: verdict.laws.length, broken },
      doubts: [...timeline.doubts, ...doubtsOfLoad(seen.load)],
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
};

/** Runs the load, and beside it the timeline and the observers that the figures need. */
async function observe(
  shop: ExperimentShop,
  { steps, load: { consistency, pods } }: Variant,
  { plan, adjustments }: { readonly plan: LoadPlan; readonly adjustments: Adjustments },
  { figures, report }: TrialOptions,
): Promise<UnderLoad> {
  const needs = (...sources: FigureSource[]): boolean =>
    figures.some((one) => sources.includes(definitionOf(one).source));
  const targets = await shop.host.listTargets();
  const watchOwnReads = needs('own-reads') ? await prepareOwnReads(shop.host.shop, consistency) : undefined;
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
        needs('metrics', 'postgres') ? watchDatabaseWork(shop, targets, clock) : undefined,
      ]),
    { onProgress, send: pods === undefined ? undefined : shop.loadInCluster?.(pods) },
  );
  const [timeline, ownReads, database] = done;
  return { load, timeline, ownReads, database };
}

function doubtsOfLoad({ sendDelay, total }: LoadResult): Doubt[] {
  const lateCount =
    sendDelay.count * sendDelay.shareAbove(late.delayMs * 1_000) + (total.errors['not-sent'] ?? 0);
  if (lateCount > late.share * total.due) {
    const percent = Math.min(100, Math.round((lateCount / total.due) * 100));
    const text =
      `The load was late: ${percent} % of the requests left more than ${late.delayMs} ms after their time, or never. ` +
      'Lower the rate, or stop other programs.';
    return [{ code: 'load-late', text }];
  }
  return total.latency.count > 0
    ? []
    : [{ code: 'no-response', text: 'No request got its expected response.' }];
}
