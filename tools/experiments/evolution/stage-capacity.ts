import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import type { TrialPhase } from '#contract/console/experiment.js';
import { busyPercent } from '#contract/machines.js';
import type { Capacity } from '#hosts/load/find-capacity.js';
import { busiestMachines } from '#hosts/observe/cpu-use.js';
import { valueAt } from '#launcher/values/mapping.js';
import { boundsOf, defaultMaxP99Ms } from '#load/capacity-search.js';
import { invariant } from '#protocols/assert.js';
import type { Variant } from '../file/experiment.js';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { describeRecording } from '../run-experiment.js';
import type { ShopProvider } from '../shop/experiment-shop.js';
import { searchCapacity, type CapacitySearch } from '../trial/capacity.js';
import { setUp, withShop } from '../trial/set-up.js';

const experiment = 'stage-capacity';
const searches = 3;
/** Each of up to 14 processes has to compile its code, or the later searches would find more than the first. */
const warmUpMs = 25_000;
const maxShownMachines = 6;

function readWorkload(): Variant {
  const [variant] = readExperiment(openShipped(experiment)).variants;
  invariant(variant !== undefined, 'each experiment has a variant');
  return variant;
}

/** Searches several times for the capacity of a stage, in one new shop. */
export async function measureStageCapacity(
  stage: number,
  shops: ShopProvider,
  tell: (text: string) => void,
): Promise<CapacityCell> {
  const variant = { ...readWorkload(), stage };
  const found: CapacitySearch[] = [];
  const report = (phase: TrialPhase, detail: string): void =>
    tell(`capacity ${found.length + 1} of ${searches}, ${phase} ${detail}`.trimEnd());
  const options = { figures: [], report };
  const primary = await withShop(shops, variant, options, async (shop) => {
    const { plan } = await setUp(shop, variant, options);
    for (let index = 0; index < searches; index++)
      found.push(await searchCapacity(shop, variant, plan, { report, warmUpMs: index === 0 ? warmUpMs : 0 }));
    return shop.host.findRole('primary');
  });
  await shops.discard();
  return toCapacityCell(stage, found, primary);
}

/** The bottleneck is that of the search with the median rate. */
export function toCapacityCell(
  stage: number,
  found: readonly CapacitySearch[],
  primary: string | undefined,
): CapacityCell {
  const sorted = found.map(({ details }) => details).sort((one, other) => one.rate - other.rate);
  const middle = sorted[Math.floor(sorted.length / 2)];
  invariant(middle !== undefined, 'a cell has a search');
  const rates = found.map(({ details }) => details.rate);
  const cpu = boundsOf(middle.probes).unserved?.cpu;
  const machines = cpu === undefined ? [] : busiestMachines(cpu).slice(0, maxShownMachines);
  return {
    stage,
    rates,
    rate: { median: middle.rate, min: Math.min(...rates), max: Math.max(...rates) },
    limiter: limiterOf(stage, middle, primary),
    bottleneck: middle.bottleneck.text,
    machines: machines.map((load) => ({ name: load.name, busyPercent: busyPercent(load) })),
    isStandIn: cpu?.machines?.method === 'signals',
    doubts: [...new Set(found.flatMap(({ doubts }) => doubts.map(({ text }) => text)))],
  };
}

function limiterOf(stage: number, { bottleneck }: Capacity, primary: string | undefined): string {
  const { kind, process: name = '' } = bottleneck;
  if (kind !== 'machine') return kind === 'waiting' ? 'waiting' : 'computer';
  if (stage === 1) return 'app + DB';
  if (name.startsWith('postgres-')) return name === primary ? 'primary' : 'replicas';
  const service = name.replace(/-\d+$/, '');
  return { monolith: 'app', postgres: 'database' }[service] ?? service;
}

export function toCapacityRow(cells: readonly CapacityCell[]): CapacityRow {
  const { values, load } = readWorkload();
  const { recordedAt, machine } = describeRecording();
  const workload = {
    // The default weights add up to 100.
    percent: { ...load.scenario, order: load.scenario.order ?? 0 },
    products: Number(valueAt(values, 'catalogue.products')),
    coresPerMachine: Number(valueAt(values, 'machines.cpu')),
    maxP99Ms: defaultMaxP99Ms,
  };
  return { recordedAt, machine, experiment, workload, cells };
}

/** Keeps the cells of other stages only if they are comparable: from the same workload on the same kind of computer. */
export function mergeCapacity(kept: CapacityRow | undefined, added: CapacityRow): CapacityRow {
  const conditionsOf = (row: CapacityRow): string => JSON.stringify([row.machine, row.workload]);
  if (kept === undefined || conditionsOf(kept) !== conditionsOf(added)) return added;
  const others = kept.cells.filter(({ stage }) => !added.cells.some((cell) => cell.stage === stage));
  return { ...added, cells: [...others, ...added.cells].sort((one, other) => one.stage - other.stage) };
}
