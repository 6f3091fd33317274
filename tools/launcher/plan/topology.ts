import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { withBlanksFilled } from './values/blanks.js';
import { servicesWithCanary } from './values/canaries.js';
import { ContradictoryValues } from './values/complaint.js';
import { contradictions, findContradictions } from './values/contradictions.js';
import { servicesWithoutPlace } from './values/declared-services.js';
import {
  leavesOf,
  mappingOf,
  mergeValues,
  overlay,
  valueAt,
  type Layer,
  type Mapping,
} from './values/mapping.js';
import { noOwnValues, type OwnValues } from './values/own-values.js';
import { hasSlowLeases } from './values/plan-machines.js';
import { checkValues, readSchema } from './values/schema.js';
import { readValuesFile } from './values/values-file.js';
import type { Values } from './values/values.js';
import { externalValues, noticesWithoutEffect } from './values/without-effect.js';

export { serviceNames, type ServiceName } from '#contract/service-names.js';
export type { Values } from './values/values.js';
export { checkValues, contradictions, mergeValues };

export const defaultStage = 10;
const slowPatience = 3;

/** Where the values of a shop come from, besides values.yaml. */
export interface ValuesChoice {
  /** Stage whose overlay applies. Absent: none, as in `helm install` without --values. */
  readonly stage?: number | undefined;
  readonly own?: OwnValues | undefined;
  /** True after a change of the stage: its overlay then replaces own values, which describe another stage. */
  readonly stageWins?: boolean;
  /** Values that replace those of the stage also with `stageWins`. */
  readonly pinned?: Mapping | undefined;
  /** Uses the PostgreSQL and Redis that the values name, instead of starting them. */
  readonly external?: boolean;
  /** Last change of the checked values, for options such as --transport. */
  readonly adjust?: (values: Values) => Values;
}

export interface ChosenValues {
  readonly values: Values;
  /** For example about values that have no effect. */
  readonly notices: readonly string[];
}

/** Reads the values of the chart with the overlay of a stage, and rejects unknown keys. */
export function readValues(chartFolder: string, stage: number, schema = readSchema(chartFolder)): Values {
  return chooseValues(chartFolder, { stage }, schema).values;
}

/** A wrong file can have thousands of mistakes. */
const maxComplaints = 50;

/** Merges values.yaml, the overlay of the stage and the user's own values. @throws Failure with the mistakes in them */
export function chooseValues(
  chartFolder: string,
  { stage, own = noOwnValues, stageWins = false, pinned = {}, external = false, adjust }: ValuesChoice,
  schema = readSchema(chartFolder),
): ChosenValues {
  const notices = [...own.notices];
  const readOverlay = (number: number): Layer =>
    readValuesFile(findOverlay(join(chartFolder, 'stages'), number));
  const chart = readValuesFile(join(chartFolder, 'values.yaml'));
  const defaults = chart.values;
  const staged = stage === undefined ? undefined : readOverlay(stage);
  const ofStage = staged?.values ?? {};
  const given = overlay(stageWins ? overlay(own.values, ofStage) : overlay(ofStage, own.values), pinned);
  const merged = withBlanksFilled(mergeValues(defaults, given), defaults);
  const unknown = checkValues(merged, schema);
  // A service that the user has asked for together with this stage is a contradiction instead.
  const leftOut = (unknown.length > 0 ? [] : servicesWithoutPlace(merged as unknown as Values)).filter(
    (name) => stageWins || valueAt(own.values, `services.${name}`) === undefined,
  );
  const placed = withoutInstances(merged as unknown as Values, leftOut);
  if (leftOut.length > 0) notices.push(`Stage ${placed.stage.number} runs without ${leftOut.join(', ')}.`);
  // When the shop changes to a stage that does not run a service, turn off that service's canary too.
  const orphans =
    stageWins && unknown.length === 0
      ? servicesWithCanary(placed).filter((name) => placed.services[name]?.replicas === 0)
      : [];
  const values = withoutInstances(
    placed,
    orphans.map((name) => `${name}.canary`),
  );
  const found = unknown.length > 0 ? [] : findContradictions(values);
  const complaints = [...unknown, ...found.map(({ en }) => en)];
  if (complaints.length > 0) {
    const sources = [chart.source, ...(staged ? [staged.source] : []), ...own.sources];
    const shown = complaints.slice(0, maxComplaints);
    if (complaints.length > maxComplaints) shown.push(`and ${complaints.length - maxComplaints} more`);
    const message = `Invalid topology in ${sources.join(' with ')}:\n  ${shown.join('\n  ')}`;
    throw found.length > 0 ? new ContradictoryValues(message, found) : new Failure(message);
  }
  if (staged !== undefined) {
    // The overlay of the default stage repeats values.yaml, so a difference between them is an edit.
    const edited = differences(readOverlay(defaultStage).values, defaults);
    const replaced = stageWins
      ? differences(overlay(own.values, pinned), merged).filter((path) => !path.startsWith('stage.'))
      : differences(ofStage, defaults).filter((path) => edited.includes(path));
    const what = stageWins ? 'your values' : 'changes in values.yaml (pass them with --values or --set)';
    if (replaced.length > 0) notices.push(`Stage ${stage} replaces ${what}: ${replaced.join(', ')}`);
  }
  const adjusted = adjust?.(values) ?? values;
  const changed = differences(merged, mergeValues(defaults, ofStage));
  notices.push(
    ...noticesWithoutEffect(
      changed.filter((path) => !(external && externalValues.test(path))),
      adjusted,
    ),
  );
  if (!hasSlowLeases(adjusted) || valueAt(own.values, 'postgres.patience') !== undefined)
    return { values: adjusted, notices };
  if (adjusted.postgres.replicas > 0)
    notices.push(
      `On machines this small, postgres.patience is ${slowPatience}: a full server is not taken for a failed one, but a failover takes longer.`,
    );
  return { values: { ...adjusted, postgres: { ...adjusted.postgres, patience: slowPatience } }, notices };
}

/**
 * Returns the values with `replicas` set to 0 for each of `names`.
 * @param names service names, or `NAME.canary` for the canary of a service
 */
function withoutInstances(values: Values, names: readonly string[]): Values {
  const stopped = names.map((name) => mappingOf(`services.${name}.replicas`, 0));
  return stopped.reduce(overlay, { ...values }) as unknown as Values;
}

/** The values of a stage as its files have them, without any check. */
export function plainValues(chartFolder: string, stage: number): Mapping {
  const { values: defaults } = readValuesFile(join(chartFolder, 'values.yaml'));
  return mergeValues(defaults, readValuesFile(findOverlay(join(chartFolder, 'stages'), stage)).values);
}

/** Paths of those values that `other` does not have in the same way. */
export function differences(values: object, other: Mapping): string[] {
  const others = leavesOf(other);
  return [...leavesOf(values)]
    .filter(([path, value]) => JSON.stringify(value ?? undefined) !== JSON.stringify(others.get(path)))
    .map(([path]) => path);
}

/** Values of every stage, or of one. @throws Failure for an unknown stage */
export function listStages(chartFolder: string, stage?: number): Values[] {
  const numbers = stage === undefined ? stageNumbers(chartFolder) : [stage];
  const schema = readSchema(chartFolder);
  return numbers.map((number) => readValues(chartFolder, number, schema));
}

/** Numbers of the existing stages, in order. */
export function stageNumbers(chartFolder: string): number[] {
  return overlaysIn(join(chartFolder, 'stages')).map(numberOf);
}

/** Names of the files, in order. */
function overlaysIn(folder: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => /^\d\d-.*\.yaml$/.test(name)).sort();
}

function numberOf(overlay: string): number {
  return Number(overlay.slice(0, 2));
}

export function findOverlay(folder: string, stage: number): string {
  const overlays = overlaysIn(folder);
  const found = overlays.find((name) => numberOf(name) === stage);
  if (found === undefined) {
    const known = overlays.map((name) => `${numberOf(name)} (${name.slice(3, -'.yaml'.length)})`);
    throw new Failure(`Stage ${stage} does not exist. The stages are ${known.join(', ')}.`);
  }
  return join(folder, found);
}
