/** The complete state of a stage. A run plans it before the first step, and afterwards only reads it. */
import { synchronousModes, type FailoverMode, type SynchronousMode } from '#contract/choices.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { clustersOf } from '../plan/plan.js';
import type { StateFolder } from '../state/state-folder.js';
import type { Values } from '../plan/topology.js';
import { valueAt, type Mapping } from '../plan/values/mapping.js';
import type { PlannedStep } from './plan-steps.js';

/** The settings that `tristate database` can change at run time. They may therefore differ from the values. */
export interface ClusterSettings {
  readonly failover: FailoverMode;
  readonly synchronous: SynchronousMode;
}

export type SettingsByCluster = Readonly<Record<string, ClusterSettings>>;

export interface StageState {
  /** All values of the chart, after the stage's file, the user's values and the options of `up` were merged. */
  readonly values: Values;
  /** The settings by cluster name. A cluster that has never had replicas has no entry. */
  readonly clusters: SettingsByCluster;
}

/** The choices of each setting, ordered by the protection that they give to confirmed writes. The safest is last. */
const bySafety = { failover: ['hot', 'cold'], synchronous: synchronousModes } as const;

/**
 * Reads the state of a stage that runs or has run. The settings come from the clusters' record files, which the
 * failover service keeps up to date.
 */
export function readStageState(
  state: StateFolder,
  values: Values,
  names: readonly string[] = clustersOf(values).map(({ name }) => name),
): StageState {
  const clusters: Record<string, ClusterSettings> = {};
  for (const name of names) {
    const record = readClusterRecord(recordPathOf(state.clusterRecordPath, name));
    if (record !== undefined) clusters[name] = { failover: record.mode, synchronous: record.synchronous };
  }
  return { values, clusters };
}

/**
 * Plans the state after a step. A cluster inherits the settings of the clusters from which its data comes. If those
 * clusters have different settings, it inherits the safest setting.
 * @param given the values given to this run, which take precedence over inherited settings
 */
export function planStageState(before: StageState, { to, moves }: PlannedStep, given: Mapping): StageState {
  if (to.postgres.replicas === 0) return { values: to, clusters: {} };
  const settingsFor = (cluster: string, databases: readonly string[]): ClusterSettings => {
    const sources = moves
      .filter((move) => move.to.some((target) => databases.includes(target)))
      .flatMap((move) => move.from);
    const origins = clustersOf(before.values)
      .filter((one) => one.name === cluster || one.databases.some((name) => sources.includes(name)))
      .flatMap(({ name }) => before.clusters[name] ?? []);
    const choose = <Key extends keyof ClusterSettings>(key: Key): ClusterSettings[Key] => {
      const ofValues: ClusterSettings = to.postgres;
      if (before.values.postgres.replicas === 0 || valueAt(given, `postgres.${key}`) !== undefined)
        return ofValues[key];
      const rank = (settings: ClusterSettings): number =>
        bySafety[key].findIndex((choice) => choice === settings[key]);
      const safest = origins.toSorted((one, other) => rank(one) - rank(other)).at(-1);
      // A cluster that receives no data, such as the coordinator's, takes the setting that all earlier clusters share.
      return safest?.[key] ?? commonSetting(before, key) ?? ofValues[key];
    };
    return { failover: choose('failover'), synchronous: choose('synchronous') };
  };
  const clusters = clustersOf(to).map(({ name, databases }) => [name, settingsFor(name, databases)] as const);
  return { values: to, clusters: Object.fromEntries(clusters) };
}

/**
 * Returns the values to show in messages and printed commands. If all clusters have the same `failover` or
 * `synchronous` setting, that setting replaces the configured value.
 */
export function valuesInForce(state: StageState): Values {
  const { postgres } = state.values;
  const failover = commonSetting(state, 'failover') ?? postgres.failover;
  const synchronous = commonSetting(state, 'synchronous') ?? postgres.synchronous;
  return { ...state.values, postgres: { ...postgres, failover, synchronous } };
}

/** Returns the setting that all clusters share, or undefined if they differ or the stage has no replicas. */
function commonSetting<Key extends keyof ClusterSettings>(
  { values, clusters }: StageState,
  key: Key,
): ClusterSettings[Key] | undefined {
  if (values.postgres.replicas === 0) return undefined;
  const [first, ...others] = clustersOf(values).map(({ name }) => clusters[name]?.[key]);
  return others.every((setting) => setting === first) ? first : undefined;
}
