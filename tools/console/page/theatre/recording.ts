import { count, Damaged, list, packEvents, text, unpackEvents, type PackedEvent } from './packed-events.js';
import type { ShownOrder } from './shown-order.js';

/** The part of an order that an address contains. */
export type Recording = Pick<ShownOrder, 'gid' | 'protocol' | 'outcome' | 'events' | 'waitedMs'>;

const version = 1;
const outcomes = [undefined, 'committed', 'aborted'] as const;
/** As many as the shop records for one order. */
const maxEvents = 2_048;
const maxNames = 60;
/** A short address can contain any amount of zeros. */
const maxBytes = 1_000_000;

/** Writes an order as text for an address. The letters need no escape there. */
export async function writeRecording(order: Recording): Promise<string> {
  const content = JSON.stringify(packRecording(order));
  const stream = new Blob([content]).stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replace(/=+$/, '');
}

/** @returns undefined for a text that was cut or changed, or is something else */
export async function readRecording(written: string): Promise<Recording | undefined> {
  try {
    return unpackRecording(await parse(written));
  } catch (error) {
    if (error instanceof Damaged) return undefined;
    throw error;
  }
}

export function packRecording(order: Recording): unknown[] {
  const { startUs, names, events } = packEvents(order.events);
  const outcome = outcomes.indexOf(order.outcome);
  const waitedMs = Math.round(order.waitedMs ?? 0);
  return [version, order.gid, order.protocol ?? '', outcome, waitedMs, startUs, names, events];
}

/** @throws Damaged if it is anything else than a packed recording */
export function unpackRecording(content: unknown): Recording {
  const [itsVersion, gid, protocol, outcome, waitedMs, startUs, names, events] = list(content);
  if (itsVersion !== version) throw new Damaged('another version');
  const found = outcomes[count(outcome)];
  const packed = {
    startUs: count(startUs),
    names: list(names, maxNames).map(text),
    events: list(events, maxEvents) as readonly PackedEvent[],
  };
  return {
    gid: text(gid),
    protocol: text(protocol),
    ...(found !== undefined && { outcome: found }),
    waitedMs: count(waitedMs) || undefined,
    events: unpackEvents(text(gid), packed),
  };
}

async function parse(written: string): Promise<unknown> {
  try {
    return JSON.parse(await inflate(written));
  } catch (cause) {
    throw new Damaged('no recording', { cause });
  }
}

/** The checksum of the format finds texts that were changed. */
async function inflate(written: string): Promise<string> {
  const binary = atob(written.replaceAll('-', '+').replaceAll('_', '/'));
  const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  // Chrome 120 and Safari 17 cannot iterate over a stream.
  const reader = stream.getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return new Blob(chunks).text();
    length += value.length;
    if (length > maxBytes) throw new Damaged('too long');
    chunks.push(value);
  }
}
