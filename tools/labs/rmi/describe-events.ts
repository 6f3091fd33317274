import type { TracedMessage } from './jrmp/client-connection.js';
import type { JavaValue } from './jrmp/java-values.js';
import { toPlain } from './jrmp/plain-value.js';
import type { RmiEvent } from './jrmp/rmi-events.js';

const maxTextLength = 200;

/** Text from another process may contain commands for the terminal. */
function printable(text: string): string {
  const safe = text.replace(/\p{Cc}/gu, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return safe.length <= maxTextLength ? safe : `${safe.slice(0, maxTextLength)}…`;
}

export function describeRmiEvent(event: RmiEvent): string {
  return printable(textOf(event));
}

function textOf(event: RmiEvent): string {
  switch (event.code) {
    case 'lookup':
      return `lookup    ${event.name} from ${event.caller}${event.isBound ? '' : ': not bound'}`;
    case 'call': {
      const values = event.arguments.map((value) => JSON.stringify(toPlain(value))).join(', ');
      const end = event.error === undefined ? `${event.durationMs.toFixed(1)} ms` : `failed: ${event.error}`;
      return `call      ${event.object}.${event.method}(${values}) ${end}`;
    }
    case 'leased':
      return `dirty     client ${shorten(event.client)} holds ${event.objects.join(', ')} for ${event.leaseMs / 1_000} s`;
    case 'renewed':
      return `renewal   client ${shorten(event.client)}, ${event.leaseMs / 1_000} s`;
    case 'released':
      return `clean     client ${shorten(event.client)} released ${event.objects.join(', ')}`;
    case 'expired':
      return `expired   client ${shorten(event.client)} is silent: released ${event.objects.join(', ')}`;
    case 'rejected':
      return `rejected  ${event.caller}: ${event.reason}`;
  }
}

function shorten(client: string): string {
  return client.slice(0, 8);
}

/** An event for one line of JSON. */
export function eventToJson(event: RmiEvent): object {
  return event.code === 'call' ? { ...event, arguments: event.arguments.map(toPlain) } : event;
}

export function describeResult(value: JavaValue): string {
  return typeof value === 'string'
    ? value.replace(/[^\P{Cc}\n\t]/gu, '')
    : JSON.stringify(toPlain(value), null, 2);
}

const bytesPerLine = 16;

/** The bytes of a message in lines of 16, as numbers and as text. */
export function describeMessage({ isSent, text, bytes }: TracedMessage): string {
  const lines = [`${isSent ? '→' : '←'} ${printable(text)}`];
  for (let offset = 0; offset < bytes.length; offset += bytesPerLine) {
    const line = bytes.subarray(offset, offset + bytesPerLine);
    const numbers = [...line].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = line.toString('latin1').replace(/[^ -~]/g, '.');
    lines.push(`  ${numbers.padEnd(3 * bytesPerLine)} ${letters}`);
  }
  return lines.join('\n');
}
