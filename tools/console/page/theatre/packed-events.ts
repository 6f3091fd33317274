import { faultActions } from '#protocols/commit/failpoints.js';
import type { ProtocolEvent, What } from '#protocols/trace/protocol-event.js';

/** An event as a short list: process, time since the event before, kind, and the fields of the kind. */
export type PackedEvent = readonly unknown[];

export interface PackedEvents {
  /** Time of the first event. */
  readonly startUs: number;
  /** Names of processes and services. Events contain their places. */
  readonly names: readonly string[];
  readonly events: readonly PackedEvent[];
}

/** `name`: a place in the list of names. `sent`: the event that sent the message. `?`: may be absent. */
type Field = 'text' | 'text?' | 'name' | 'number' | 'number?' | 'flag' | 'texts' | 'numbers' | 'sent';
type FieldsOf<Kind extends What['kind']> = Readonly<
  Record<Exclude<keyof Extract<What, { kind: Kind }>, 'kind'>, Field | readonly string[]>
>;

/**
 * Fields of each kind of event, in the order of the packed list. A list of texts has all possible ones. Addresses
 * stay valid if new fields, kinds and texts are added at the end.
 */
const fields: { readonly [Kind in What['kind']]: FieldsOf<Kind> } = {
  sent: { message: 'text', to: 'name', branch: 'number?', attempt: 'number?' },
  received: { message: 'text', from: 'name', sentAtUs: 'sent', branch: 'number?' },
  logged: { record: 'text', forced: 'flag' },
  did: { branch: 'number', state: 'text', service: 'text?', setSize: 'number?', action: 'text?' },
  began: { protocol: ['local', 'best-effort'] },
  'no-response': { message: 'text', branch: 'number', from: 'name', outcome: ['failure', 'timeout'] },
  'turned-away': { message: 'text', from: 'name', code: 'text' },
  fault: { point: 'text', action: faultActions },
  'took-over': { term: 'number', records: 'texts' },
  'decided-alone': { branch: 'number', decision: ['committed', 'aborted'] },
  diverged: { branches: 'numbers', detail: 'text' },
  ended: { outcome: 'text' },
  crashed: {},
  restarted: {},
  consensus: {
    step: ['promised', 'accepted', 'chosen', 'learned', 'read', 'voted', 'elected', 'committed'],
    number: 'number',
    slot: 'number',
    value: 'text',
  },
  knows: { outcome: ['success', 'failure', 'timeout'] },
  threw: { message: 'text', branch: 'number' },
};
const kinds = Object.keys(fields) as readonly What['kind'][];

const maxTextLength = 500;
const maxListLength = 64;

export function packEvents(events: readonly ProtocolEvent[]): PackedEvents {
  const ordered = [...events].sort((a, b) => a.atUs - b.atUs);
  const startUs = ordered[0]?.atUs ?? 0;
  const names: string[] = [];
  const placeOf = (name: string): number => {
    const place = names.indexOf(name);
    return place === -1 ? names.push(name) - 1 : place;
  };
  const places = new Map(ordered.map(({ process, atUs }, index) => [`${process} ${atUs}`, index]));
  let lastUs = startUs;
  const packed = ordered.map(({ process, atUs, what }, index): PackedEvent => {
    const sinceUs = atUs - lastUs;
    lastUs = atUs;
    const values = Object.entries(fields[what.kind]).map(([name, field]) => {
      const value = (what as unknown as Readonly<Record<string, unknown>>)[name];
      if (field === 'name') return placeOf(String(value));
      if (field !== 'sent' || what.kind !== 'received') return pack(field, value);
      const sender = places.get(`${what.from} ${what.sentAtUs}`);
      // A negative number counts events, a positive one microseconds.
      return sender !== undefined && sender < index ? sender - index : Math.max(1, atUs - what.sentAtUs);
    });
    while (values.at(-1) === 0) values.pop();
    return [placeOf(process), sinceUs, kinds.indexOf(what.kind), ...values];
  });
  return { startUs, names, events: packed };
}

function pack(field: Field | readonly string[], value: unknown): unknown {
  if (typeof field !== 'string') return field.indexOf(String(value));
  if (field === 'flag') return value === true ? 1 : 0;
  // Zeros at the end of the list are left out, so zero is the absent value.
  if (field === 'number?') return typeof value === 'number' ? value + 1 : 0;
  return value ?? 0;
}

/** Thrown for an address that was cut or changed. */
export class Damaged extends Error {}

/** Reads packed events, which can be any text from an address. @throws Damaged */
export function unpackEvents(gid: string, { startUs, names, events }: PackedEvents): ProtocolEvent[] {
  const read: ProtocolEvent[] = [];
  let atUs = startUs;
  for (const packed of events) {
    const [process, sinceUs, kindPlace, ...values] = list(packed);
    atUs = count(atUs + count(sinceUs));
    const kind = kinds[count(kindPlace)];
    if (kind === undefined) throw new Damaged('unknown kind of event');
    const what: Record<string, unknown> = { kind };
    Object.entries(fields[kind]).forEach(([name, field], index) => {
      const value = values[index] ?? 0;
      const unpacked =
        field === 'name'
          ? nameAt(names, value)
          : field === 'sent'
            ? sentAt(read, atUs, value)
            : unpack(field, value);
      if (unpacked !== undefined) what[name] = unpacked;
    });
    // Every field of the kind was checked above.
    read.push({ gid, process: nameAt(names, process), atUs, what: what as unknown as What });
  }
  return read;
}

function unpack(field: Exclude<Field, 'name' | 'sent'> | readonly string[], value: unknown): unknown {
  if (typeof field !== 'string') return known(field[count(value)]);
  switch (field) {
    case 'text':
      return text(value);
    case 'text?':
      return value === 0 ? undefined : text(value);
    case 'number':
      return count(value);
    case 'number?':
      return value === 0 ? undefined : count(value) - 1;
    case 'flag':
      return value === 1;
    case 'texts':
      return list(value).map(text);
    case 'numbers':
      return list(value).map(count);
  }
}

function nameAt(names: readonly string[], place: unknown): string {
  return known(names[count(place)]);
}

function sentAt(earlier: readonly ProtocolEvent[], atUs: number, value: unknown): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw new Damaged('no time of sending');
  return value < 0 ? known(earlier.at(value)).atUs : count(atUs - value);
}

function known<T>(value: T | undefined): T {
  if (value === undefined) throw new Damaged('a reference leads nowhere');
  return value;
}

export function count(value: unknown): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw new Damaged('no number');
  return value;
}

export function text(value: unknown): string {
  if (typeof value !== 'string' || value.length > maxTextLength) throw new Damaged('no text');
  return value;
}

export function list(value: unknown, maxLength = maxListLength): readonly unknown[] {
  if (!Array.isArray(value) || value.length > maxLength) throw new Damaged('no list');
  return value;
}
