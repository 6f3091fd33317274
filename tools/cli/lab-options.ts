import { InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import { optionName, writeValue } from '#contract/console/run-arguments.js';
import type { ParameterSchema } from '#contract/console/run-kinds.js';
import { isDurationUnit, parseDuration } from '#input/duration.js';
import { splitList, toHalfWidth } from '#input/half-width.js';
import { findName, plainName } from '#input/names.js';

/** The options of a command for the parameters of a lab. Each rejects what the schema rejects. */
export function labOptions(params: z.ZodObject, texts: Readonly<Record<string, string>>): Option[] {
  return Object.entries<z.ZodType>(params.shape).map(([name, type]) => {
    const schema = z.toJSONSchema(type, { io: 'input' }) as ParameterSchema;
    if (schema.type === 'boolean') return new Option(optionName(name), texts[name]);
    const isRequired = !z.safeParse(type, undefined).success;
    return new Option(`${optionName(name)} <${placeholder(schema)}>`, helpOf(texts[name] ?? '', schema))
      .default(schema.default, schema.default === undefined ? undefined : writeValue(schema.default))
      .makeOptionMandatory(isRequired)
      .argParser((text: string) => {
        const parsed = z.safeParse(type, read(text, schema));
        if (parsed.success) return parsed.data;
        throw new InvalidArgumentError(`It must be ${describe(schema)}.`);
      });
  });
}

/** Names the option of the first parameter that does not fit the others. */
export function describeIssue({ issues: [issue] }: z.ZodError): string {
  return `option '${optionName(String(issue?.path[0]))}' is invalid: ${issue?.message}`;
}

const placeholders: Readonly<Record<string, string>> = { s: 'seconds', ms: 'ms', µs: 'µs', '%': 'percent' };

function placeholder({ type, unit = '' }: ParameterSchema): string {
  if (type === 'array' || type === 'object') return 'list';
  return placeholders[unit] ?? (type === 'string' ? 'name' : 'number');
}

function helpOf(text: string, schema: ParameterSchema): string {
  const isFree = schema.type === 'string' && schema.enum === undefined;
  return isFree ? text : `${text}: ${describe(schema)}`;
}

/** Reads an argument into the value that the schema checks; an unreadable number stays a text, which the schema rejects. */
function read(text: string, schema: ParameterSchema): unknown {
  switch (schema.type) {
    case 'integer':
    case 'number':
      return readNumber(text, schema.unit) ?? text;
    case 'array': {
      const { items = {}, unit } = schema;
      if (plainName(text) === 'all' && items.enum !== undefined) return [...items.enum];
      return [...new Set(splitList(text).map((part) => read(part, { unit, ...items })))];
    }
    case 'object':
      return readWeights(text, schema.propertyNames?.enum ?? []);
    default:
      return findName(text, schema.enum ?? []) ?? text;
  }
}

/** `800`, `1.5s`, `20%`, `200/s` or `500kB`, in the unit of the parameter. */
function readNumber(text: string, unit = ''): number | undefined {
  if (isDurationUnit(unit)) return parseDuration(text, unit);
  const [, digits, suffix] = /^(\d+(?:\.\d+)?) *(.*)$/.exec(toHalfWidth(text).trim().toLowerCase()) ?? [];
  return suffix === '' || suffix === unit.toLowerCase() ? Number(digits) : undefined;
}

/** `browse=3,order=1`; a name alone has the weight 1. */
function readWeights(text: string, names: readonly string[]): unknown {
  const weights = new Map<string, number>();
  for (const part of splitList(toHalfWidth(text))) {
    const [typed = '', weight = '1', ...more] = part.split('=');
    const name = findName(typed, names);
    if (name === undefined || weights.has(name) || more.length > 0) return text;
    weights.set(name, readNumber(weight) ?? NaN);
  }
  return Object.fromEntries(weights);
}

/** The accepted values, as the end of "It must be …". */
function describe(schema: ParameterSchema): string {
  const { type, minimum = 0, maximum = Infinity, items, maxItems, unit = '' } = schema;
  if (schema.enum !== undefined) return schema.enum.join(', ');
  switch (type) {
    case 'integer':
      return `a whole number from ${minimum} to ${maximum}${isDurationUnit(unit) ? ` ${unit}` : ''}`;
    case 'number':
      return `a number from ${minimum}${unit} to ${maximum}${unit}`;
    case 'array': {
      const count = maxItems === undefined ? '' : `up to ${maxItems} of `;
      return items?.enum === undefined
        ? `a list of ${count}${describe({ unit, ...items })}`
        : `all, or a list of ${describe(items)}`;
    }
    case 'object':
      return `a list such as NAME=2,NAME=1 with ${describe(schema.propertyNames ?? {})}`;
    default:
      return 'a name';
  }
}
