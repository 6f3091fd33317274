/** Decides which of the user's chart values apply to each stage of a run, and formats values for messages. */
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { isBuiltIn } from '#contract/service-names.js';
import { chartFolder } from '../repository.js';
import { atOtherStage, shopValues, type ShopValuesOptions } from '../servers/shop-values.js';
import { differences, plainValues, type ChosenValues, type Values } from '../plan/topology.js';
import { leavesOf, mappingOf, overlay, valueAt, type Mapping } from '../plan/values/mapping.js';
import { noOwnValues, type OwnValues } from '../plan/values/own-values.js';
import type { PlannedStep } from './plan-steps.js';

/** Matches the values that take effect only when a server restarts. A step does not restart these servers. */
const fixedWhileRunning =
  /^(postgres\.(sharedBuffersMb|maxPreparedTransactions)$|redis\.maxMemoryMb$|console\.|machines\.)/;

/** Merges two sets of chart values that the user has given. If both set a key, `later` takes precedence. */
export function joinOwnValues(earlier: OwnValues = noOwnValues, later: OwnValues = noOwnValues): OwnValues {
  return {
    values: overlay(earlier.values, later.values),
    sources: [...new Set([...earlier.sources, ...later.sources])],
    notices: later.notices,
  };
}

/**
 * Returns the values of `stage`, one of the stages that a run to `to` passes through. The values that a stage sets
 * itself override the values that were given to `up`. The values given to `evolve` (`ahead`) are meant for the stage
 * `to`. Such a value overrides the default of an earlier stage only if both stages have the same default for its key.
 */
export function valuesOnTheWay(
  options: ShopValuesOptions,
  ahead: OwnValues,
  stage: number,
  to: number,
): ChosenValues {
  const [here, there] = [plainValues(chartFolder, stage), plainValues(chartFolder, to)];
  const paths = [...leavesOf(ahead.values).keys()].filter((path) =>
    isSame(valueAt(here, path), valueAt(there, path)),
  );
  const own = joinOwnValues(options.own, ahead);
  return shopValues({ ...atOtherStage(options, stage), own, pinned: pick(ahead.values, paths) });
}

/**
 * Returns the values that differ from the stage's defaults, for use in printed commands. User-added services that do
 * not run at this stage are omitted.
 */
export function differencesFromStage(values: Values): Mapping {
  const isLeftOut = ([, service = '']: string[]): boolean =>
    !isBuiltIn(service) && values.services[service]?.replicas === 0;
  const paths = differences(values, plainValues(chartFolder, values.stage.number));
  return pick(
    values,
    paths.filter((path) => !(path.startsWith('services.') && isLeftOut(path.split('.')))),
  );
}

/** Formats values as command-line options, quoted for a shell, for example ` --set postgres.orderShards=4`. */
export function setOptionsOf(values: Mapping): string {
  const options = Array.from(leavesOf(values), ([path, value]) => {
    const isPlain = typeof value === 'string' ? /^[a-z/][\w./:-]*$/i.test(value) : typeof value !== 'object';
    return isPlain
      ? ` --set ${shellWord(`${path}=${String(value)}`)}`
      : ` --set-json ${shellWord(`${path}=${JSON.stringify(value)}`)}`;
  });
  return options.join('');
}

/**
 * Returns a notice for each value of the user that a step overrides, and for each value given to `evolve` that will
 * have no effect, or only after a restart.
 */
export function describeReplaced(
  current: Values,
  steps: readonly PlannedStep[],
  own: OwnValues,
  ahead: OwnValues,
): string[] {
  const last = steps.at(-1)?.to ?? current;
  const show = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
  const ofUp = [...leavesOf(own.values)].flatMap(([path, value]) => {
    if (path.startsWith('stage.') || valueAt(ahead.values, path) !== undefined) return [];
    const step = steps.find(
      ({ from, to }) => isSame(valueAt(from, path), value) && !isSame(valueAt(to, path), value),
    );
    if (step === undefined) return [];
    return `Stage ${step.to.stage.number} replaces your ${path}=${show(value)} with ${show(valueAt(step.to, path))}.`;
  });
  const ofEvolve = [...leavesOf(ahead.values)].flatMap(([path, value]) => {
    const reached = valueAt(last, path);
    if (value === null || path.startsWith('stage.')) return [];
    if (!isSame(reached, value))
      return `Stage ${last.stage.number} will have ${path}=${show(reached)} instead of ${show(value)}: \`evolve\` does not change this in a running shop.`;
    const isFixed = fixedWhileRunning.test(path) && !isSame(valueAt(current, path), value);
    return isFixed ? `${path}=${show(value)} takes full effect at the next start.` : [];
  });
  const advice =
    ofUp.length === 0
      ? []
      : ['To choose the values of the stages ahead, pass --set or --values to `evolve`.'];
  return [...ofUp, ...advice, ...ofEvolve];
}

function pick(values: object, paths: readonly string[]): Mapping {
  return paths.reduce<Mapping>((picked, path) => overlay(picked, mappingOf(path, valueAt(values, path))), {});
}

export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
