import { whole } from '#pictures/figures.js';
import type { EchoCount } from './echo-client.js';
import type { Refusal } from './server-messages.js';

export function describeEchoes({ echoes, wrong, missing }: Omit<EchoCount, 'ms'>): string {
  return wrong + missing === 0
    ? `All ${whole(echoes)} replies had the bytes that were sent.`
    : `Of ${whole(echoes + wrong + missing)} messages, ${whole(wrong)} got a reply with other bytes, and ${whole(missing)} got none.`;
}

export function describeRefusal(refusal: Refusal): string {
  switch (refusal.code) {
    case 'platform':
      return `not available on ${refusal.platform}: it calls Linux directly.`;
    case 'no-native-calls':
      return 'not available: the package koffi is not installed, or has no binary for this machine.';
    case 'other-system':
      return `not called here: on this system, ${refusal.counterpart} takes the place of ${refusal.call}.`;
    case 'system-call':
      return `refused by the system: ${refusal.call} returned ${refusal.errno}.`;
    case 'crash':
      return `crashed. ${refusal.reason}`;
  }
}
