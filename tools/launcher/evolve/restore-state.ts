/**
 * The only code that restores a shop from the state recorded in `evolve.json`. `recoverOptions` chooses the values with
 * which the processes start, and `restoreState` corrects the settings that persist across restarts.
 */
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import type { DetachedOptions } from '../supervisor/detach.js';
import { placementOf } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { atOtherStage, shopValues, type ShopValuesOptions } from '../servers/shop-values.js';
import { findStateFolder, stateArgument, type StateFolder } from '../state/state-folder.js';
import { applyStoredSettings } from '../servers/stored-settings.js';
import { defaultStage, type Values } from '../plan/topology.js';
import { servicesWithoutProgram } from '../plan/values/declared-services.js';
import { layoutOf } from '../plan/values/layout.js';
import { leavesOf, mergeValues, overlay, valueAt, type Mapping } from '../plan/values/mapping.js';
import { applyClusterSettings, usesStore, writeClusterSettings } from './cluster-settings.js';
import { readEvolveRecord, stateOf, updateEvolveRecord } from './evolve-record.js';
import type { RecordedRun } from './recorded-run.js';
import { readStageState, type SettingsByCluster } from './stage-state.js';
import { isSame, joinOwnValues, setOptionsOf } from './stage-values.js';

export interface RecoveredOptions<Options> {
  readonly options: Options;
  /** The values that the user has passed to this start. They replace stored settings. */
  readonly requested: Mapping;
  readonly notices: readonly string[];
}

/**
 * Returns the options with which the shop starts, and changes nothing. After an interrupted `evolve`, these options
 * select the stage and the values recorded in `evolve.json`, because with any other configuration the shop might look
 * for its data in the wrong databases.
 */
export function recoverOptions<Options extends ShopValuesOptions>(
  asked: Options,
  stateFolder: string,
): RecoveredOptions<Options> {
  const given = asked.own?.values ?? {};
  const state = findStateFolder(stateFolder);
  const run = state && readEvolveRecord(state).run;
  if (run === undefined) return { options: asked, requested: given, notices: [] };
  if (asked.external === true)
    throw new Failure(
      '`evolve` was interrupted in this state folder. Use another --state with --external, or first start the shop once without it:\n' +
        `  ${recoverCommand(run, stateFolder)}`,
    );
  const recorded = stateOf(run, run.stage).values;
  const isAsked = (valueAt(given, 'stage.number') ?? asked.stage ?? defaultStage) === run.stage;
  const atStage = atOtherStage(asked, run.stage);
  const complete = mergeValues({ ...recorded }, isAsked ? given : {}) as unknown as Values;
  const changed = checkStart({ ...atStage, complete }, recoverCommand(run, stateFolder));
  const isAccepted = isAsked && isSame(placeOfData(changed), placeOfData(recorded));
  const ignored = [...leavesOf(isAccepted ? {} : given)]
    .filter(([path, value]) => !isSame(valueAt(recorded, path), value))
    .map(([path]) => path);
  const command = `npx tristate evolve${stateArgument(stateFolder)} --to ${run.to}${setOptionsOf(run.ahead?.values ?? {})}`;
  const notices = [
    `\`evolve\` was interrupted, so the shop starts at stage ${run.stage}, which has all data.${run.stage < run.to ? ` Continue with: ${command}` : ''}`,
    ...(ignored.length > 0
      ? [`This start uses the recorded values, and ignores your ${ignored.join(', ')}.`]
      : []),
  ];
  const own = hasSwitched(run) ? joinOwnValues(run.earlier, run.ahead) : run.earlier;
  const options = {
    ...atStage,
    own: isAccepted ? joinOwnValues(own, asked.own) : own,
    complete: isAccepted ? changed : recorded,
  };
  return { options, requested: isAccepted ? given : {}, notices };
}

/** Returns the command that starts the recorded stage. It turns off each added service whose program no longer exists. */
function recoverCommand(run: RecordedRun, stateFolder: string): string {
  const { restart, stage } = run;
  const place = restart === undefined ? '' : ` --port ${restart.port}`;
  const turnedOff = servicesWithoutProgram(stateOf(run, stage).values).map(
    ([name]) => ` --set services.${name}.replicas=0`,
  );
  return `npx tristate up${stateArgument(stateFolder)}${place} --stage ${stage}${restart?.console === false ? ' --no-console' : ''} --detach${turnedOff.join('')}`;
}

/**
 * Returns the validated values for a start after an interrupted `evolve`.
 * @throws Failure with advice for the user, for example if the program of a user-added service no longer exists
 */
function checkStart(options: ShopValuesOptions, command: string): Values {
  try {
    return shopValues(options).values;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    throw new Failure(
      `\`evolve\` was interrupted, and stage ${options.stage} cannot start with these values. ${error.message}\n` +
        `Start it with the recorded values, and add --set KEY=VALUE to correct one of them:\n  ${command}`,
    );
  }
}

/**
 * Returns the options of `up` with which `evolve` restarts an interrupted shop. They contain no chart values, because
 * the start reads all values from `evolve.json`.
 */
export function restartOptions(state: StateFolder): DetachedOptions | undefined {
  const { run } = readEvolveRecord(state);
  if (run?.restart === undefined) return undefined;
  const { own: _own, json: _json, ...others } = atOtherStage(run.restart, run.stage);
  return { ...others, state: state.path };
}

/**
 * Returns the settings that the clusters must have once the shop has started. Call this before the failover service
 * starts, because that service overwrites the clusters' record files with the records in its store.
 * @returns undefined if `evolve` has left nothing to restore
 */
export function settingsToRestore(state: StateFolder, values: Values): SettingsByCluster | undefined {
  const { run, isSuspendedInStore } = readEvolveRecord(state);
  if (run !== undefined) return stateOf(run, values.stage.number).clusters;
  return isSuspendedInStore === true && usesStore(values)
    ? readStageState(state, values).clusters
    : undefined;
}

/**
 * Brings the running stage to its recorded state, and removes the run from `evolve.json` unless a step is still
 * unfinished. Called at the end of every start and of every run, whether the run succeeded, failed or was cancelled.
 * Idempotent.
 * @param clusters the cluster settings to restore, from `settingsToRestore`
 * @param requested the values that the user has passed to this start, which replace stored settings
 */
export async function restoreState(
  shop: ShopParts,
  clusters: SettingsByCluster | undefined,
  requested: Mapping = {},
): Promise<void> {
  const { state, port, progress } = shop.site;
  const { values, plan } = shop.current;
  const { run, isSuspendedInStore } = readEvolveRecord(state);
  if (clusters !== undefined) await applyClusterSettings(shop, shop.current, clusters);
  if (isSuspendedInStore === true && usesStore(values))
    updateEvolveRecord(state, { isSuspendedInStore: undefined });
  // Also restore the settings of the other stages' clusters, because they keep their data and `up` can start them
  // again.
  const all = run === undefined ? {} : latestSettings(run);
  for (const cluster of Object.keys(all))
    if (!plan.clusters.some(({ name, members }) => name === cluster && members.length > 0))
      writeClusterSettings(shop, cluster, all);
  const ofRun = run !== undefined && hasSwitched(run) ? run.ahead?.values : undefined;
  await applyStoredSettings(new FrontDoorClient(`http://127.0.0.1:${port}`), {
    state,
    values,
    own: overlay(ofRun ?? {}, requested),
    onLine: (text) => progress.line(text),
  });
  if (run !== undefined && run.step === undefined) updateEvolveRecord(state, { run: undefined });
}

/**
 * Returns the settings of every cluster of a run. A cluster gets the settings of the last reached stage that used it,
 * or its planned settings if no such stage was reached.
 */
function latestSettings({ states, stage }: RecordedRun): SettingsByCluster {
  const reached = states.filter(({ values }) => values.stage.number <= stage);
  return Object.fromEntries([...states, ...reached].flatMap(({ clusters }) => Object.entries(clusters)));
}

/**
 * True if a step of the run has passed its point of no return. From then on, the values given to the run are in force.
 */
function hasSwitched({ states, stage }: RecordedRun): boolean {
  return states.some(({ values }) => values.stage.number < stage);
}

/** Returns the values that determine in which databases and on which servers the data is stored. */
function placeOfData(values: Values): unknown[] {
  return [placementOf(values), layoutOf(values), values.postgres.replicas];
}
