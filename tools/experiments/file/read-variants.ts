import type { SettingsChange } from '#contract/control/settings.js';
import { overlay } from '#launcher/values/mapping.js';
import { toHeaderLines } from '#load/request-headers.js';
import { defaultWeights } from '#load/scenarios.js';
import type { Variant } from './experiment.js';
import { text } from './fields.js';
import { readSteps, toBalancing } from './read-steps.js';
import { defaultLoad, limits, type Load, type WrittenFile, type WrittenParts } from './schema.js';
import { readShopValues } from './shop-values.js';
import type { Path, Source } from './source.js';

/** The name of the only variant of a file that has none. */
export const onlyVariant = 'default';
const variantName = text(40).refine((name) => !/[\n\t]/.test(name), 'must be one line');

/** The general part of a file, or the part of one variant. */
interface Layer {
  readonly path: Path;
  readonly parts: WrittenParts;
}

export function readVariants(source: Source, file: WrittenFile): Variant[] {
  const general: Layer = { path: [], parts: file };
  const entries = Object.entries(file.variants ?? {});
  if (entries.length === 0) return [readVariant(source, onlyVariant, [general])];
  if (entries.length > limits.maxVariants) {
    source.add(['variants'], `a file has at most ${limits.maxVariants} variants, not ${entries.length}`);
    source.throwProblems();
  }
  return entries.map(([name, parts]) => {
    const path = ['variants', name];
    const problem = variantName.safeParse(name).error?.issues[0]?.message;
    if (problem !== undefined) source.add(path, `the name of a variant ${problem}`);
    return readVariant(source, name, [general, { path, parts: parts ?? {} }]);
  });
}

function readVariant(source: Source, name: string, layers: readonly Layer[]): Variant {
  const load = readLoad(source, layers);
  return {
    name,
    paths: layers.map(({ path }) => path),
    stage: layers.map(({ parts }) => parts.shop?.stage).findLast((stage) => stage !== undefined),
    values: layers
      .map(({ path, parts }) => readShopValues(source, [...path, 'shop', 'values'], parts.shop?.values ?? {}))
      .reduce(overlay),
    load,
    adjustments: layers.flatMap(({ path, parts: { settings, balance } }): Variant['adjustments'] => [
      ...(settings
        ? [{ verb: 'settings', change: settings as SettingsChange, path: [...path, 'settings'] } as const]
        : []),
      ...(balance
        ? [{ verb: 'balance', change: toBalancing(balance), path: [...path, 'balance'] } as const]
        : []),
    ]),
    steps: layers.flatMap(({ path, parts }) =>
      readSteps(source, [...path, 'timeline'], parts.timeline ?? [], load.duration),
    ),
  };
}

/** Each key of a variant replaces the general one, also the whole mix of scenarios. */
function readLoad(source: Source, layers: readonly Layer[]): Load {
  const written = layers.map(({ parts }) => parts.load);
  const merged = Object.assign({ ...defaultLoad, scenario: defaultWeights }, ...written) as Load;
  const scenario = Object.fromEntries(Object.entries(merged.scenario).filter(([, weight]) => weight !== 0));
  const load = { ...merged, scenario };
  const paths = layers.map(({ path }) => path);
  for (const [key, problem] of problemsOf(load)) source.add(source.latest(paths, ['load', key]), problem);
  return load;
}

function* problemsOf(load: Load): Generator<[key: string, problem: string]> {
  const { rate, peak, shape, duration, scenario, clients } = load;
  if (Object.keys(scenario).length === 0)
    yield ['scenario', 'the load needs a scenario with a weight above 0'];
  if (shape === 'constant' && peak !== undefined)
    yield ['peak', 'a constant rate has no peak: add shape: ramp'];
  if (shape !== 'constant' && peak === undefined) yield ['shape', `the shape ${shape} needs a peak rate`];
  if ((Math.max(rate, peak ?? 0) * duration) / 1_000 > limits.maxRequests)
    yield ['rate', `a trial sends at most ${limits.maxRequests} requests: lower the rate or the duration`];
  if (load['hot-client'] !== undefined && (clients < 2 || load['hot-client'] === 1))
    yield ['hot-client', 'a hot client needs other clients beside it, and a share below 100%'];
  if (load.protocol !== undefined && scenario.order === undefined)
    yield ['protocol', 'a protocol needs orders: add the scenario order'];
  try {
    toHeaderLines(load.headers, load.consistency);
  } catch (error) {
    yield ['headers', (error as Error).message];
  }
}
