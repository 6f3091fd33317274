import { Failure } from '#client/failure.js';
import { isMapping, overlay, type Mapping } from './mapping.js';
import type { SchemaNode } from './schema.js';
import { typed, type Path } from './typed-values.js';

export type SetOption = '--set' | '--set-string' | '--set-json';

/**
 * Applies the argument of an option in Helm's syntax: `a.b=1,c={x,y},d[0].e=z`. A backslash escapes the next character.
 * @returns the changed values
 */
export function applySet(values: Mapping, option: SetOption, argument: string, schema: SchemaNode): Mapping {
  const isJson = option === '--set-json';
  if (isJson && argument.trimStart().startsWith('{'))
    return overlay(values, takeJson(argument).value as Mapping);
  let changed = values;
  // Only those full-width signs that stand around a key are replaced: a value may contain them.
  let rest = argument.replace(
    /(^|[,，])([\w.[\]-]+)[=＝]/g,
    (_, comma: string, key: string) => `${comma && ','}${key}=`,
  );
  while (rest.trim() !== '') {
    const [start, key = ''] = /^((?:\\.|[^\\=,])+)=/s.exec(rest) ?? [];
    if (start === undefined) throw new Failure(`${option} ${argument}: ${explainRest(argument, rest)}`);
    const path = parsePath(key.trim());
    const convert = (text: string): unknown => (option === '--set' ? typed(text, path, schema) : text);
    const remaining = rest.slice(start.length);
    const { value, length } = isJson ? takeJson(remaining) : takeText(remaining, convert);
    changed = withValue(changed, path, value) as Mapping;
    rest = remaining.slice(length + ','.length);
  }
  return changed;
}

/** Why the end of an argument is no further `KEY=VALUE`. */
function explainRest(argument: string, rest: string): string {
  const [, whole] = /=(\d+),$/.exec(argument.slice(0, -rest.length)) ?? [];
  const [, digits = '', unit = ''] = /^(\d+)([a-z]*)(?:,|$)/i.exec(rest) ?? [];
  if (whole === undefined || digits === '')
    return `"${rest}" is not KEY=VALUE, such as services.order.replicas=3. Write a comma inside a value as \\,`;
  const mayBeThousands = digits.length === 3 && whole !== '0';
  const numbers = [...(mayBeThousands ? [`${whole}${digits}${unit}`] : []), `${whole}.${digits}${unit}`];
  return `a number has no comma. Write ${numbers.join(' or ')}.`;
}

/** The value at the start of a text, and the number of its characters. */
interface Taken {
  readonly value: unknown;
  readonly length: number;
}

function takeText(text: string, convert: (text: string) => unknown): Taken {
  const [list, items = ''] = /^\{((?:\\.|[^\\}])*)\}(?=,|$)/s.exec(text) ?? [];
  if (list !== undefined) {
    const value = (items.match(/(?:\\.|[^\\,])+/gs) ?? []).map((item) => convert(unescaped(item)));
    return { value, length: list.length };
  }
  const [single = ''] = /^(?:\\.|[^\\,])*/s.exec(text) ?? [];
  return { value: convert(unescaped(single)), length: single.length };
}

function takeJson(text: string): Taken {
  for (const { index } of text.matchAll(/,|$/g)) {
    try {
      return { value: JSON.parse(text.slice(0, index)), length: index };
    } catch {
      // This comma is inside the value.
    }
  }
  throw new Failure(`--set-json: ${text} is not JSON. A text needs double quotes.`);
}

function parsePath(key: string): Path {
  if (!/^(?:(?:\\.|[^\\.[])+(?:\[\d{1,3}\])*(?:\.(?!$)|$))+$/s.test(key))
    throw new Failure(
      `"${key}" is not the path of a value, such as services.order.replicas or extraEnv[0].name.`,
    );
  return [...key.matchAll(/\[(\d+)\]|(?:\\.|[^\\.[])+/gs)].map(([name, index]) =>
    index === undefined ? unescaped(name) : Number(index),
  );
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/gs, '$1');
}

function withValue(target: unknown, [key, ...deeper]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  if (typeof key === 'string') {
    const mapping = isMapping(target) ? target : {};
    return { ...mapping, [key]: withValue(mapping[key], deeper, value) };
  }
  const list: readonly unknown[] = Array.isArray(target) ? target : [];
  return Array.from({ length: Math.max(list.length, key + 1) }, (_, index) =>
    index === key ? withValue(list[index], deeper, value) : (list[index] ?? null),
  );
}
