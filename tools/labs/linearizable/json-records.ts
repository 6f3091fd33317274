import { Failure } from '#client/failure.js';

export interface JsonRecord {
  /** The line on which the record begins, from 1. */
  readonly line: number;
  readonly fields: Readonly<Record<string, unknown>>;
}

const maxRecordLength = 100_000;
const mayBeInexact = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const stringOrNumber = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

/** Splits a history into its objects. They follow each other, or are the items of one array, and may span lines. */
export function* readRecords(text: string): Generator<JsonRecord> {
  const isArray = text.trimStart().startsWith('[');
  if (isArray && !text.trimEnd().endsWith(']'))
    throw new Failure('The history begins with [ but does not end with ]. The file may be cut off.');
  const end = isArray ? text.lastIndexOf(']') : text.length;
  let line = 1;
  let nextLineAt = text.indexOf('\n');
  for (let at = isArray ? text.indexOf('[') + 1 : 0; at < end; at++) {
    if (/[\s,]/.test(text.charAt(at))) continue;
    for (; nextLineAt !== -1 && nextLineAt < at; line++) nextLineAt = text.indexOf('\n', nextLineAt + 1);
    const record = objectAt(text, at, line);
    yield { line, fields: parseExactly(record, line) };
    at += record.length - 1;
  }
}

function objectAt(text: string, from: number, line: number): string {
  if (text[from] !== '{')
    throw new Failure(`Line ${line} of the history is not JSON of an event, which begins with {.`);
  let depth = 0;
  let isInString = false;
  for (let at = from; at < from + maxRecordLength; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (character === '{' && !isInString) depth++;
    else if (character === '}' && !isInString && --depth === 0) return text.slice(from, at + 1);
  }
  throw new Failure(`Line ${line} of the history is not JSON: its object is cut off, or too long.`);
}

/** `JSON.parse()` rounds 64-bit values and times in nanoseconds until different ones are equal. They become texts instead. */
function parseExactly(record: string, line: number): JsonRecord['fields'] {
  try {
    const exact = mayBeInexact.test(record) ? record.replace(stringOrNumber, quoteIfInexact) : record;
    return JSON.parse(exact) as JsonRecord['fields'];
  } catch (error) {
    throw new Failure(`Line ${line} of the history is not JSON: ${(error as Error).message}.`);
  }
}

function quoteIfInexact(token: string): string {
  if (token.startsWith('"')) return token;
  const digits = /\.\d+$/.test(token) ? token.replace(/\.?0+$/, '') : token;
  const isExact = String(Number(digits)) === digits && Math.abs(Number(digits)) <= Number.MAX_SAFE_INTEGER;
  return isExact || !mayBeInexact.test(digits) ? token : `"${digits}"`;
}
