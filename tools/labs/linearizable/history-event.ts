import { Failure } from '#client/failure.js';
import { findName } from '#input/names.js';
import type { JsonRecord } from './json-records.js';

const types = ['invoke', 'ok', 'fail', 'info'] as const;
const functions = ['read', 'write', 'cas'] as const;
/** Ignoring these fields would merge registers, or overlook the order of the events. */
const otherFieldNames = new Map([
  ['register', 'key'],
  ['k', 'key'],
  ['timestamp', 'time'],
  ['ts', 'time'],
  ['index', 'time'],
]);

/** The invocation or the end of an operation. */
export interface HistoryEvent {
  readonly line: number;
  readonly process: string;
  readonly type: (typeof types)[number];
  readonly f: (typeof functions)[number];
  /** Each key is a register of its own. */
  readonly key: string | undefined;
  /** Undefined if the field is missing. */
  readonly value: unknown;
  readonly time: string | undefined;
}

export function lineFailure({ line }: { readonly line: number }, problem: string): Failure {
  return new Failure(`Line ${line} of the history: ${problem}.`);
}

/** Undefined for a record about a fault, which Jepsen writes under the process `nemesis`. */
export function toEvent(record: JsonRecord): HistoryEvent | undefined {
  const fields = fieldsByName(record);
  const textOf = (name: string): string | undefined => {
    const value = fields.get(name) ?? undefined;
    if (value === undefined || typeof value === 'string' || typeof value === 'number')
      return value?.toString();
    throw lineFailure(record, `\`${name}\` is invalid. It must be a number or a text`);
  };
  // Keywords that were converted from Clojure may have kept their colon.
  const nameOf = <Name extends string>(field: string, names: readonly Name[]): Name | undefined =>
    findName(textOf(field)?.replace(/^:/, '') ?? '', names);
  const [process, type, f] = [textOf('process'), nameOf('type', types), nameOf('f', functions)];
  if (f === undefined && nameOf('process', ['nemesis']) !== undefined) return undefined;
  if (process === undefined) throw lineFailure(record, '`process` is missing');
  if (type === undefined)
    throw lineFailure(record, `\`type\` is invalid or missing. Use ${types.join(', ')}`);
  if (f === undefined) throw lineFailure(record, `\`f\` is invalid or missing. Use ${functions.join(', ')}`);
  return {
    line: record.line,
    process,
    type,
    f,
    key: textOf('key'),
    value: fields.get('value'),
    time: textOf('time'),
  };
}

function fieldsByName(record: JsonRecord): Map<string, unknown> {
  const fields = new Map<string, unknown>();
  for (const [written, value] of Object.entries(record.fields)) {
    const name = written.trim().toLowerCase().replace(/^:/, '');
    if (fields.has(name)) throw lineFailure(record, `\`${name}\` appears twice`);
    fields.set(name, value);
  }
  for (const [other, name] of otherFieldNames)
    if (fields.has(other) && !fields.has(name)) fields.set(name, fields.get(other));
  return fields;
}
