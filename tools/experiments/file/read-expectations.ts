import type { FigureUnit } from '#contract/console/experiment.js';
import { findName } from '#input/names.js';
import type { Expectation, Variant, WrittenFigure } from './experiment.js';
import { definitionOf } from '../figures/catalogue.js';
import { formatTime, type Figure } from '../figures/figure.js';
import { readDuration, readPercent, unknownWord } from './fields.js';
import type { WrittenExpectation } from './schema.js';
import type { Path, Source } from './source.js';

interface Context {
  readonly source: Source;
  readonly variants: readonly Variant[];
  readonly rounds: number;
}

/** Returns nothing for an expectation with a problem, which is added to the source. */
export function readExpectation(context: Context, path: Path, written: WrittenExpectation): Expectation[] {
  const { source, variants: all } = context;
  const { invariants, figure: name, of, scenario, during, variant, ...conditions } = written;
  const variants = variant?.flatMap((one) => readVariantName(context, [...path, 'variant'], one));
  const common = { path, variants: variants ?? all.map((one) => one.name) };
  if (invariants !== undefined) {
    const [other] = Object.keys(written).filter((key) => key !== 'invariants' && key !== 'variant');
    if (other !== undefined)
      source.add([...path, other], `"${other}" needs an expectation of its own, with a figure`);
    return [{ ...common, kind: 'invariants', hold: invariants === 'hold' }];
  }
  if (name === undefined) {
    source.add(path, 'an expectation needs "invariants: hold", or a figure with min, max, below or above');
    return [];
  }
  const figure = { figure: name, of, scenario, during };
  const { min, max, below, above } = conditions;
  if (Object.keys(conditions).length === 0)
    source.add(path, `the figure ${name} needs min, max, below or above`);
  const comparisons = (['below', 'above'] as const).flatMap((kind): Expectation[] => {
    const typed = kind === 'below' ? below : above;
    const [other] = typed === undefined ? [] : readVariantName(context, [...path, kind], typed);
    if (other === undefined) return [];
    if (context.rounds < 2)
      source.add([...path, kind], 'a comparison needs a spread: set rounds to 2 or more');
    if (variants?.includes(other) === true) source.add([...path, kind], `${other} cannot be ${kind} itself`);
    return [{ path, kind, figure, other, variants: common.variants.filter((one) => one !== other) }];
  });
  if (min === undefined && max === undefined) return comparisons;
  const { unit } = definitionOf(figure);
  const bounds = {
    min: readBound(source, [...path, 'min'], unit, min),
    max: readBound(source, [...path, 'max'], unit, max),
  };
  if ((bounds.min ?? 0) > (bounds.max ?? Infinity)) source.add([...path, 'min'], 'min is above max');
  return [{ ...common, kind: 'bounds', figure, ...bounds }, ...comparisons];
}

function readVariantName({ source, variants }: Context, path: Path, typed: string): string[] {
  const names = variants.map(({ name }) => name);
  const name = findName(typed, names);
  if (name === undefined) source.add(path, unknownWord('variant', typed, names));
  return name === undefined ? [] : [name];
}

const unitSigns: Partial<Record<FigureUnit, RegExp>> = { mb: / *mi?b$/i, factor: / *[x×]$/i };

function readBound(
  source: Source,
  path: Path,
  unit: FigureUnit,
  text: string | undefined,
): number | undefined {
  if (text === undefined) return undefined;
  const readNumber = (): number | undefined => {
    const digits = text.replace(unitSigns[unit] ?? /\/s$/, '');
    return /^\d+(\.\d+)?$/.test(digits) ? Number(digits) : undefined;
  };
  const [value, expected] =
    unit === 'percent'
      ? [readPercent(text), 'a share such as 15%']
      : unit === 'ms'
        ? [readDuration(text), 'a duration such as 200ms']
        : [readNumber(), 'a number'];
  if (value === undefined) source.add(path, `${String(path.at(-1))} must be ${expected}, not ${text}`);
  return value;
}

/** Checks that the load and the timeline of these variants allow a figure. */
export function checkFigure(
  source: Source,
  { path = [], ...figure }: WrittenFigure,
  variants: readonly Variant[],
): void {
  for (const [key, problem] of problemsOf(figure, variants)) source.add([...path, key], problem);
}

function* problemsOf(
  figure: Figure,
  variants: readonly Variant[],
): Generator<[key: string, problem: string]> {
  const { figure: name, of, scenario, during } = figure;
  const { source } = definitionOf(figure);
  const isShare = name === 'share' || name === 'message-share';
  if (isShare && of === undefined) yield ['figure', `${name} needs an instance, such as of: inventory-2`];
  if (!isShare && name !== 'success-rate' && name !== 'failure-rate' && of !== undefined)
    yield ['of', `"of" belongs to share, success-rate and failure-rate: narrow ${name} with "scenario"`];
  for (const key of ['scenario', 'during'] as const)
    if (figure[key] !== undefined && source !== 'requests')
      yield [key, `${name} is measured over the whole trial, so it has no "${key}"`];
  if (name === 'recovery-time' && variants.every(({ steps }) => steps.length === 0))
    yield ['figure', 'recovery-time counts from the last step, and the timeline has none'];
  if (name === 'double-charges' && variants.every(({ load }) => load.scenario.order === undefined))
    yield ['figure', 'double-charges needs orders: add the scenario order'];
  for (const { load, steps } of variants) {
    if (during !== undefined && during.toMs > load.duration)
      yield ['during', `this span ends after the end of the load at ${formatTime(load.duration)}`];
    if (scenario?.every((one) => load.scenario[one] === undefined) === true)
      yield [
        'scenario',
        `the load has no ${scenario.join(' or ')}: it has ${Object.keys(load.scenario).join(', ')}`,
      ];
    const endsProcess = steps.some(
      ({ action }) =>
        action.verb === 'kill' ||
        action.verb === 'restart' ||
        (action.verb === 'fault' && action.fault.action === 'crash'),
    );
    if (endsProcess && (source === 'metrics' || source === 'postgres'))
      yield ['figure', `${name} comes from counters, which a process loses at a kill, a crash or a restart`];
  }
}
