import { Failure } from '#client/failure.js';
import { withoutFence } from '#input/pasted-text.js';
import { readTextFile, UnreadableFile } from '#input/text-file.js';
import type { RegisterOperation, RegisterValue } from '#protocols/consistency/linearizability.js';
import { sortByTime } from './event-order.js';
import { lineFailure, toEvent, type HistoryEvent } from './history-event.js';
import { readRecords } from './json-records.js';

export type RecordedOperation = RegisterOperation & {
  readonly process: string;
  /** The lines of its invocation and its end, where they differ from its places in the order of the events. */
  readonly lines?: readonly [number, number];
};

/** Something that the reader did to a history, and that its user should know. */
export type HistoryNote = 'sorted-by-time' | 'faults-skipped';

/** An event with its place in the order of all events, from 1. */
type PlacedEvent = HistoryEvent & { readonly at: number };

/** About two million events: enough for hours of a test. More needs over a gigabyte of memory. */
export const maxHistoryMib = 128;
const outcomes = { ok: 'ok', fail: 'failed', info: 'unknown', invoke: 'unknown' } as const;

/**
 * Reads a history. Whatever has more than one plausible meaning is refused, since a guess could change the verdict.
 *
 * @returns the operations of each key
 * @throws Failure with the number of a line that is invalid
 */
export async function readHistory(
  file: string,
  onNote?: (note: HistoryNote) => void,
): Promise<Map<string, RecordedOperation[]>> {
  const all = Array.from(readRecords(readText(file)), toEvent);
  const events = all.filter((event) => event !== undefined);
  if (events.length < all.length) onNote?.('faults-skipped');
  const sorted = sortByTime(events);
  if (sorted !== undefined) onNote?.('sorted-by-time');
  const keys = new Map<string, RecordedOperation[]>();
  let hasKeys: boolean | undefined;
  for (const [begun, end] of pairEvents(sorted ?? events)) {
    const key = begun.key ?? end?.key;
    hasKeys ??= key !== undefined;
    if (hasKeys !== (key !== undefined))
      throw lineFailure(begun, 'either every operation has a `key`, or none');
    const operations = keys.get(key ?? '') ?? [];
    operations.push(toOperation(begun, end));
    keys.set(key ?? '', operations);
  }
  for (const operations of keys.values()) refuseOtherSpellings(operations);
  return keys;
}

function readText(file: string): string {
  try {
    return withoutFence(readTextFile(file, maxHistoryMib * 1024 * 1024));
  } catch (error) {
    throw error instanceof UnreadableFile ? new Failure(error.message, { cause: error }) : error;
  }
}

/** Each invocation with its end, if it has one. */
function* pairEvents(events: readonly HistoryEvent[]): Generator<[PlacedEvent, PlacedEvent?]> {
  const open = new Map<string, PlacedEvent>();
  for (const [index, event] of events.entries()) {
    const { process, type, f, key } = event;
    const begun = open.get(process);
    if (type === 'invoke') {
      if (begun !== undefined)
        throw lineFailure(event, `process ${process} has not ended its operation of line ${begun.line}`);
      open.set(process, { at: index + 1, ...event });
      continue;
    }
    if (begun?.f !== f) throw lineFailure(event, `process ${process} ends a ${f} that it has not begun`);
    if (key !== undefined && key !== (begun.key ?? key))
      throw lineFailure(event, `the key differs from that of the invocation in line ${begun.line}`);
    open.delete(process);
    yield [begun, { at: index + 1, ...event }];
  }
  for (const begun of open.values()) yield [begun];
}

function toOperation(begun: PlacedEvent, end: PlacedEvent | undefined): RecordedOperation {
  const { process, f, at: invokedAt } = begun;
  const outcome = outcomes[(end ?? begun).type];
  const endedAt = end?.at ?? Infinity;
  const lines = [begun.line, end?.line ?? Infinity] as const;
  const common = {
    process,
    outcome,
    invokedAt,
    endedAt,
    ...((lines[0] !== invokedAt || lines[1] !== endedAt) && { lines }),
  };
  if (f === 'read') return { f, value: end?.type === 'ok' ? requireValue(end, end.value) : null, ...common };
  if (end?.type === 'ok' && JSON.stringify(end.value ?? begun.value) !== JSON.stringify(begun.value))
    throw lineFailure(end, `the value of the ${f} differs from that of its invocation in line ${begun.line}`);
  if (f === 'write') return { f, value: requireValue(begun, begun.value), ...common };
  if (!Array.isArray(begun.value) || begun.value.length !== 2)
    throw lineFailure(begun, 'the value of a cas is [expected, new]');
  return {
    f,
    expected: requireValue(begun, begun.value[0]),
    value: requireValue(begun, begun.value[1]),
    ...common,
  };
}

function requireValue(event: HistoryEvent, value: unknown): RegisterValue {
  if (value === null || typeof value === 'string' || typeof value === 'number') return value;
  if (value === undefined)
    throw lineFailure(event, `the ${event.f} has no \`value\`. Write null for an empty register`);
  throw lineFailure(event, `the value ${JSON.stringify(value)} is not a number, a text or null`);
}

/** A client that writes 1 and reads "1", or reads "nil" from an empty register, has probably seen no anomaly. */
function refuseOtherSpellings(operations: readonly RecordedOperation[]): void {
  const written = new Set([null, ...operations.filter(({ f }) => f !== 'read').map(({ value }) => value)]);
  const byMeaning = new Map([...written].map((value) => [meaningOf(value), value]));
  for (const operation of operations) {
    const seen = operation.f === 'cas' ? operation.expected : operation.value;
    const similar = byMeaning.get(meaningOf(seen));
    if (similar === undefined || similar === seen) continue;
    // A test may write null and "", or "a" and "a ", on purpose.
    if (written.has(seen) && typeof seen !== 'number' && typeof similar !== 'number') continue;
    const [invokedIn, endedIn] = operation.lines ?? [operation.invokedAt, operation.endedAt];
    throw lineFailure(
      { line: operation.f === 'read' ? endedIn : invokedIn },
      `${JSON.stringify(seen)} and ${JSON.stringify(similar)} may or may not be the same value. Write each value in one way`,
    );
  }
}

function meaningOf(value: RegisterValue): string {
  const text = String(value).trim().normalize();
  if (/^(?:null|nil|none|n\/a|)$/i.test(text)) return 'null';
  if (/^-?\d+$/.test(text)) return String(BigInt(text));
  const number = Number(text);
  if (!Number.isFinite(number)) return text;
  return String(Number.isInteger(number) ? BigInt(number) : number);
}
