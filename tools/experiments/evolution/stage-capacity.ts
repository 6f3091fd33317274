import type { CapacityCell, CapacityRow } from '#contract/console/evolution.js';
import type { TrialPhase } from '#contract/console/experiment.js';
import { busyPercent, isInstance } from '#contract/machines.js';
import type { Capacity } from '#hosts/load/find-capacity.js';
import { busiestMachines } from '#hosts/observe/cpu-use.js';
import { valueAt } from '#launcher/values/mapping.js';
import { boundsOf, defaultMaxP99Ms } from '#load/capacity-search.js';
import { median } from '#load/median.js';
import { invariant } from '#protocols/assert.js';
import type { Variant } from '../file/experiment.js';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { describeRecording } from '../run-experiment.js';
import type { ShopProvider } from '../shop/experiment-shop.js';
import { searchCapacity, type CapacitySearch } from '../trial/capacity.js';
import { setUp, withShop } from '../trial/set-up.js';

/** The first experiment has the shop of each stage. The second one only gives its load. */
const experimentOf = { capacity: 'stage-capacity', sale: 'stage-sale' } as const;
type Workload = keyof typeof experimentOf;
export type StageCapacity = Record<Workload, CapacityCell>;

/** Each process has to compile its code. */
const warmUpMs = 9_000;
const maxShownMachines = 6;

/** A search, and the primaries of its shop. */
export type StageSearch = CapacitySearch & { readonly primaries: readonly string[] };

function readVariant(workload: Workload, stage?: number): Variant {
  const { variants } = readExperiment(openShipped(experimentOf[workload]));
  const variant = variants.find((one) => stage === undefined || one.stage === stage);
  invariant(variant !== undefined, 'the experiment has a variant for each stage');
  return variant;
}

/** Searches for the capacity of a stage under both workloads, in several new shops. Searches in one shop would hide how much two equal shops differ. */
export async function measureStageCapacity(
  stage: number,
  shopsPerStage: number,
  shops: ShopProvider,
  tell: (text: string) => void,
): Promise<StageCapacity> {
  const browsing = readVariant('capacity', stage);
  const variants = { capacity: browsing, sale: { ...browsing, load: readVariant('sale').load } };
  const found: Record<Workload, StageSearch[]> = { capacity: [], sale: [] };
  for (let index = 0; index < shopsPerStage; index++) {
    const report = (phase: TrialPhase, detail: string): void =>
      tell(`capacity, shop ${index + 1} of ${shopsPerStage}, ${phase} ${detail}`.trimEnd());
    const options = { figures: [], report };
    await withShop(shops, browsing, options, async (shop) => {
      const clusters = (await shop.host.control.database.pollAll()) ?? [];
      const primaries = clusters.flatMap(({ members }) =>
        members.filter(({ role }) => role === 'primary').map(({ name }) => name),
      );
      for (const workload of ['capacity', 'sale'] as const) {
        const { plan } = await setUp(shop, variants[workload], options);
        const search = await searchCapacity(shop, variants[workload], plan, { report, warmUpMs });
        found[workload][index] = { ...search, primaries };
      }
    });
    await shops.discard();
  }
  return { capacity: toCapacityCell(stage, found.capacity), sale: toCapacityCell(stage, found.sale) };
}

/** The bottleneck is that of the search with the median rate. */
export function toCapacityCell(stage: number, found: readonly StageSearch[]): CapacityCell {
  const sorted = found.toSorted((one, other) => one.details.rate - other.details.rate);
  const typical = sorted[Math.floor(found.length / 2)];
  invariant(typical !== undefined, 'a cell has a search');
  const { details: middle, primaries } = typical;
  const rates = found.map(({ details }) => details.rate);
  const cpu = boundsOf(middle.probes).unserved?.cpu;
  const machines = cpu === undefined ? [] : busiestMachines(cpu);
  return {
    stage,
    cores: Math.round(100 * machines.reduce((sum, { cores }) => sum + cores, 0)) / 100,
    instances: machines.filter(({ name }) => isInstance(name)).length,
    clusters: Math.max(1, primaries.length),
    rates,
    rate: {
      median: Math.round(median(rates)),
      min: Math.min(...rates),
      max: Math.max(...rates),
    },
    range: {
      min: Math.round(median(found.map(({ details }) => details.range.min))),
      max: Math.round(median(found.map(({ details }) => details.range.max ?? details.rate))),
    },
    limiter: limiterOf(stage, middle, primaries),
    bottleneck: middle.bottleneck.text,
    machines: machines
      .slice(0, maxShownMachines)
      .map((load) => ({ name: load.name, busyPercent: busyPercent(load) })),
    isStandIn: cpu?.machines?.method === 'signals',
    doubts: [...new Set(found.flatMap(({ doubts }) => doubts.map(({ text }) => text)))],
  };
}

function limiterOf(stage: number, { bottleneck }: Capacity, primaries: readonly string[]): string {
  const { kind, process: name = '' } = bottleneck;
  if (kind !== 'machine') return kind === 'waiting' ? 'waiting' : 'computer';
  if (stage === 1) return 'app + DB';
  if (/postgres-\d+$/.test(name)) return primaries.includes(name) ? 'primary' : 'replicas';
  const service = name.replace(/-\d+$/, '');
  return { monolith: 'app', postgres: 'database' }[service] ?? service;
}

export function toCapacityRow(cells: readonly CapacityCell[], kind: Workload = 'capacity'): CapacityRow {
  const { values, load } = readVariant(kind);
  const { recordedAt, machine } = describeRecording();
  const workload = {
    // The weights of these experiments add up to 100.
    percent: { ...load.scenario, order: load.scenario.order ?? 0 },
    products: Number(valueAt(values, 'catalogue.products')),
    coresPerMachine: Number(valueAt(values, 'machines.cpu')),
    maxP99Ms: defaultMaxP99Ms,
  };
  return { recordedAt, machine, experiment: experimentOf[kind], workload, cells };
}

/** Keeps the cells of other stages only if they are comparable: from the same workload on the same kind of computer. */
export function mergeCapacity(kept: CapacityRow | undefined, added: CapacityRow): CapacityRow {
  const conditionsOf = (row: CapacityRow): string => JSON.stringify([row.machine, row.workload]);
  if (kept === undefined || conditionsOf(kept) !== conditionsOf(added)) return added;
  const others = kept.cells.filter(({ stage }) => !added.cells.some((cell) => cell.stage === stage));
  return { ...added, cells: [...others, ...added.cells].sort((one, other) => one.stage - other.stage) };
}
