import { z } from 'zod';
import { formatDuration, parseDuration } from '#input/duration.js';
import { toHalfWidth } from '#input/half-width.js';
import { closeNames, hintFor } from '#input/hints.js';
import { findName } from '#input/names.js';
import { isMapping } from '#launcher/plan/values/mapping.js';

/** Returns the error text for an unknown word, for example `unknown key "rat": did you mean rate?`. */
export function unknownWord(what: string, word: string, known: readonly string[]): string {
  return `unknown ${what} "${word.slice(0, 64)}": ${hintFor(word, known)}`;
}

/** A mapping whose keys may have any letter case, and `_` for `-`. */
export function section<Shape extends z.ZodRawShape>(
  shape: Shape,
  what = 'key',
): z.ZodType<z.output<z.ZodObject<Shape>>> {
  const keys = Object.keys(shape);
  const respell = (input: unknown, context: z.RefinementCtx): unknown => {
    if (!isMapping(input)) return input;
    const known = new Map<string, unknown>();
    for (const [typed, value] of Object.entries(input)) {
      const key = findName(typed, keys);
      // In `{ partition: primary, monolith-1 }`, YAML reads the second name as a key without a value.
      const listHint =
        value === null && closeNames(typed, keys).length === 0
          ? '. If it is the rest of a list, put the list in brackets: [a, b]'
          : '';
      const problem = key === undefined ? unknownWord(what, typed, keys) + listHint : `${key} stands twice`;
      if (key === undefined || known.has(key))
        context.addIssue({ code: 'custom', path: [typed], message: problem });
      else known.set(key, value);
    }
    return Object.fromEntries(known);
  };
  return z.preprocess(respell, z.strictObject(shape, `must have keys and values, such as ${keys[0]}: …`));
}

export function choice<const Name extends string>(what: string, names: readonly Name[]): z.ZodType<Name> {
  const expected = names.length > 2 ? `one of ${names.join(', ')}` : names.join(' or ');
  const error = ({ input }: { readonly input?: unknown }): string =>
    typeof input === 'string' ? unknownWord(what, input, names) : `must be ${expected}`;
  return z.preprocess(
    (input) => (typeof input === 'string' ? (findName(input, names) ?? input) : input),
    z.enum(names, { error }),
  );
}

/** A number or a text, which `read` converts. It returns undefined for a wrong one. */
export function scalar<T>(expected: string, read: (text: string) => T | undefined): z.ZodType<T> {
  return z.union([z.string(), z.number()], `must be ${expected}`).transform((input, context) => {
    const value = read(String(input));
    if (value === undefined)
      context.addIssue({ code: 'custom', message: `must be ${expected}, not ${input}` });
    return value ?? z.NEVER;
  });
}

export function wholeNumber(min: number, max: number): z.ZodType<number> {
  const error = `must be a whole number from ${min} to ${max}`;
  return z.preprocess(
    (input) =>
      typeof input === 'string' && /^\d+$/.test(toHalfWidth(input)) ? Number(toHalfWidth(input)) : input,
    z.int(error).min(min, error).max(max, error),
  );
}

/** In milliseconds. Seconds and milliseconds are both usual here, so a number other than 0 needs its unit. */
export function readDuration(text: string): number | undefined {
  const ms = Number(toHalfWidth(text)) > 0 ? undefined : parseDuration(text);
  return ms === undefined ? undefined : Math.round(ms);
}

export function duration(minMs: number, maxMs: number): z.ZodType<number> {
  return scalar(
    `a duration with its unit, from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`,
    (text) => {
      const ms = readDuration(text);
      return ms !== undefined && ms >= minMs && ms <= maxMs ? ms : undefined;
    },
  );
}

/** From 0 to 100. `0.5` could mean a half or half a percent, so a number other than 0 needs its sign. */
export function readPercent(text: string): number | undefined {
  const [, digits] = /^(0$|\d+(?:\.\d+)?(?= *%$))/.exec(toHalfWidth(text).trim()) ?? [];
  return digits !== undefined && Number(digits) <= 100 ? Number(digits) : undefined;
}

/** A share from 0.01 to 1, written in percent. */
export function share(): z.ZodType<number> {
  return scalar('a share from 1% to 100%', (text) => {
    const percent = readPercent(text);
    return percent !== undefined && percent >= 1 ? percent / 100 : undefined;
  });
}

/** Text for reports. Control characters would act on a terminal, and XML forbids them. */
export function text(maxLength: number): z.ZodType<string> {
  return z
    .string({ error: ({ input }) => (input === undefined ? 'is missing' : 'must be text') })
    .trim()
    .min(1, 'is empty')
    .max(maxLength, `must have at most ${maxLength} characters`)
    .refine(
      (one) => !/(?![\n\t])[\p{Cc}\p{Cs}\ufffe\uffff]/u.test(one),
      'must not contain control characters',
    );
}

/** Accepts a short form, which `expand` writes as the long one. A union would hide the reason of a problem. */
export function withShortForm<T>(
  long: z.ZodType<T>,
  short: z.ZodType,
  expand: (input: unknown) => unknown,
): z.ZodType<T> {
  const schema = z.preprocess(expand, long);
  shortForms.set(schema, short);
  return schema;
}

/** For the JSON Schema, which must allow both forms. */
export const shortForms = new WeakMap<object, z.ZodType>();

export function oneOrMore<T>(item: z.ZodType<T>, maxItems: number): z.ZodType<T[]> {
  const list = z.array(item).min(1, 'is empty').max(maxItems, `must have at most ${maxItems} entries`);
  return withShortForm(list, item, (input): unknown => (Array.isArray(input) ? input : [input]));
}

/** Also accepts the words of the command line, which YAML 1.2 reads as text. */
export const flag = withShortForm(
  z.boolean('must be true or false, or on or off'),
  z.enum(['on', 'off']),
  (input) => {
    const word = typeof input === 'string' ? findName(input, ['on', 'off']) : undefined;
    return word === undefined ? input : word === 'on';
  },
);
