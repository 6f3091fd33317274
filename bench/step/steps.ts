import type { ComparisonName } from '#contract/console/comparison.js';
import type { Mapping } from '#launcher/plan/values/mapping.js';
import { defaultWeights, type ScenarioWeights } from '#load/scenarios.js';
import type { Side } from '../scaling/side-by-side.js';

export interface Step {
  readonly condition: string;
  /** The shop before the step, the shop after it, and optionally the second shop again, with batching. */
  readonly sides: readonly Side[];
  readonly weights: ScenarioWeights;
  /** As in `SideLoad`. A side needs more warm-ups if its instances are the limit, and not PostgreSQL. */
  readonly warmUps: readonly number[];
  /** Limits the number of different URLs that the clients request. */
  readonly maxPaths?: number;
  /** Confines the whole benchmark to two cores, so that shops without quotas meet the same limit on any computer. */
  readonly isOnTwoCores?: true;
}

const stepTo = (stage: number, values: Mapping): Side[] =>
  [stage - 1, stage].map((stage) => ({ stage, values }));

/** With fewer products, a list or a search costs the database almost nothing. */
const catalogue = { products: 2_000 };
/**
 * A cache hit never reaches PostgreSQL, so the application needs a quota too. A single instance warms up sooner than
 * three smaller instances, and stalls less during a garbage collection.
 */
const cacheMachines = {
  services: { monolith: { replicas: 1 } },
  machines: { overrides: { monolith: 0.5, postgres: 0.2 } },
};
const smallDatabases = { overrides: { postgres: 0.15 } };

/** Replicas take no writes, and would only fill the computer. */
const splitInto = (layout: string): Step => ({
  condition: 'orders; no replicas; each PostgreSQL server has 0.15 core',
  sides: [
    { stage: 7, replicas: 0, values: { machines: smallDatabases } },
    { stage: 8, replicas: 0, values: { machines: smallDatabases, postgres: { layout } } },
  ],
  weights: { order: 1 },
  warmUps: [2, 2],
});

/** Only the machines that a step relieves have a CPU quota. Each quota is small enough to leave two cores some idle time. */
export const steps: Readonly<Record<ComparisonName, Step>> = {
  'own-database': {
    condition: 'reads and 10 % orders; each machine has 0.4 core',
    sides: stepTo(2, { machines: { cpu: 0.4 } }),
    warmUps: [3, 3],
    weights: defaultWeights,
  },
  instances: {
    condition: 'reads and 10 % orders; each instance has 0.25 core',
    sides: stepTo(3, { machines: { overrides: { monolith: 0.25 } } }),
    warmUps: [3, 7],
    weights: defaultWeights,
  },
  replicas: {
    condition: 'lists and searches of 2,000 products; each PostgreSQL server has 0.15 core',
    sides: stepTo(5, { catalogue, machines: smallDatabases }),
    weights: { browse: 3, search: 1 },
    warmUps: [2, 2],
  },
  search: {
    condition: 'searches of 2,000 products; each PostgreSQL server has 0.2 core, and the search service 0.6',
    sides: [
      { stage: 5, values: { catalogue, machines: { overrides: { postgres: 0.2 } } } },
      { stage: 6, values: { catalogue, machines: { overrides: { postgres: 0.2, search: 0.6 } } } },
    ],
    weights: { search: 1 },
    warmUps: [2, 3],
  },
  cache: {
    condition: 'reads of one product; one instance has 0.5 core, and each PostgreSQL server 0.2',
    sides: stepTo(7, cacheMachines),
    weights: { 'hot-sku': 1 },
    warmUps: [3, 3],
  },
  'null-values': {
    condition:
      'reads of 20 missing products, without the filter; one instance has 0.5 core, and each PostgreSQL server 0.2',
    // The filter of known products would answer these reads before a null value could.
    sides: ['filter,nullMarker', 'filter'].map((off) => ({
      stage: 7,
      values: cacheMachines,
      environment: { TRISTATE_CACHE_PROTECTIONS_OFF: off },
    })),
    weights: { 'absent-sku': 1 },
    warmUps: [3, 3],
    // A null value lives for a second, and so helps only if the same product is requested again within that time.
    maxPaths: 20,
  },
  'shared-cluster': splitInto('shared'),
  'own-clusters': splitInto('separate'),
  'large-machine': {
    condition: 'orders; no batching and no quotas; both shops and the load share two cores',
    // The monolith does not batch. So stage 10 does not either, and shows the price of the services alone.
    sides: [{ stage: 1 }, { stage: 10, values: { orders: { batching: false } } }],
    weights: { order: 1 },
    warmUps: [3, 9],
    isOnTwoCores: true,
  },
};
