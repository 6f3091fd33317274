/** Converts the interrupted runs of earlier releases, which did not record complete states. */
import { sharedCluster } from '#contract/database/cluster-names.js';
import { chartFolder } from '../repository.js';
import type { StateFolder } from '../state-folder.js';
import { chooseValues, defaultStage, plainValues, type Values } from '../topology.js';
import { overlay, valueAt, type Mapping } from '../values/mapping.js';
import { noOwnValues, type OwnValues } from '../values/own-values.js';
import type { RecordedRun } from './evolve-record.js';
import { readStageState, type ClusterSettings } from './stage-state.js';

/** A run as 0.3.0 and 0.4.0 have recorded it. 0.3.0 has neither `clusters` nor `values`. */
export interface FormerRun extends Omit<RecordedRun, 'states' | 'earlier'> {
  /** Automatic promotions were on, and are suspended during the run. */
  readonly resumesFailover: boolean;
  /** The clusters whose promotions the run may have suspended. Absent: the shared one. */
  readonly clusters?: readonly string[];
  /** All values that the user has given, and the differences between the running shop and the plain stage. */
  readonly values?: { readonly own: OwnValues; readonly pinned: Mapping };
}

/** The result has only the state of the stage with the data. The command that continues the run plans the others. */
export function convertRun(state: StateFolder, former: FormerRun): RecordedRun {
  const { resumesFailover, clusters: names = [sharedCluster], values: recorded, ...run } = former;
  const own = recorded?.own ?? run.restart?.own ?? noOwnValues;
  const values = recorded ? fromDifferences(run.stage, own, recorded.pinned) : fromOptionsOfUp(former, own);
  // 0.4.0 applied the settings given to a run only after its last step, although the stage already named them.
  const isGiven = (key: keyof ClusterSettings): boolean =>
    valueAt(run.ahead?.values, `postgres.${key}`) === values.postgres[key];
  const convert = (stored: ClusterSettings): ClusterSettings => {
    const failover = resumesFailover ? 'hot' : stored.failover;
    return {
      failover: isGiven('failover') ? values.postgres.failover : failover,
      synchronous: isGiven('synchronous') ? values.postgres.synchronous : stored.synchronous,
    };
  };
  const stored = Object.entries(readStageState(state, values, names).clusters);
  const clusters = Object.fromEntries(stored.map(([name, settings]) => [name, convert(settings)]));
  return { ...run, earlier: own, states: [{ values, clusters }] };
}

/** A value that is no difference has the stage's default, whatever the user has given for a later stage. */
function fromDifferences(stage: number, own: OwnValues, differences: Mapping): Values {
  const pinned = overlay(plainValues(chartFolder, stage), differences);
  return chooseValues(chartFolder, { stage, own, stageWins: true, pinned }).values;
}

/** The steps of 0.3.0 have kept running replicas, and up to stage 9 the shards. The stage has replaced all other values. */
function fromOptionsOfUp({ stage, restart }: FormerRun, own: OwnValues): Values {
  if ((restart?.stage ?? defaultStage) === stage) return chooseValues(chartFolder, { stage, own }).values;
  const replicas = Number(valueAt(own.values, 'postgres.replicas') ?? 0);
  const orderShards = Number(valueAt(own.values, 'postgres.orderShards') ?? 1);
  const postgres = {
    ...(stage >= 5 && replicas > 0 && { replicas }),
    ...(stage === 9 && orderShards > 1 && { orderShards }),
  };
  return chooseValues(chartFolder, { stage, own, stageWins: true, pinned: { postgres } }).values;
}
