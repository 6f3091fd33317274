import { parseDuration } from '#input/duration.js';
import { toHalfWidth } from '#input/half-width.js';
import { findName } from '#input/names.js';
import { isMapping, type Mapping } from './mapping.js';
import { mainTypeOf, schemaAt, type SchemaNode } from './schema.js';

export type Path = readonly (string | number)[];

/** Helm's types. Where the schema knows better, it also reads fractions, millicores, durations, and choices in any letter case. */
export function typed(text: string, path: Path, schema: SchemaNode): unknown {
  const node = schemaAt(schema, path);
  const type = mainTypeOf(node);
  const word = toHalfWidth(text).trim().toLowerCase();
  if (word === 'null') return null;
  const choice = findName(text, node?.enum?.filter((one) => typeof one === 'string') ?? []);
  if (choice !== undefined) return choice;
  if (type === 'string') return text;
  if (word === 'true' || word === 'false') return word === 'true';
  if (/^(0|-?[1-9]\d*)$/.test(word)) return Number(word);
  if (type === 'number' && /^\d*\.\d+$/.test(word)) return Number(word);
  if (path[0] === 'machines' && /^\d+m$/.test(word)) return Number.parseInt(word) / 1_000;
  if (type === 'integer' && String(path.at(-1)).endsWith('Ms')) return parseDuration(text) ?? text;
  return text;
}

/** Reads the texts of a file like those of --set, wherever the schema expects something else than free text. */
export function withSchemaTypes(values: Mapping, schema: SchemaNode, at: Path = []): Mapping {
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => {
      const path = [...at, key];
      if (isMapping(value)) return [key, withSchemaTypes(value, schema, path)];
      const node = schemaAt(schema, path);
      const isTyped = node?.enum !== undefined || (mainTypeOf(node) ?? 'string') !== 'string';
      return [key, typeof value === 'string' && isTyped ? typed(value, path, schema) : value];
    }),
  );
}
