import { causalOrder, type Step } from './causal-order.js';
import { customer } from './customer.js';
import type { ProtocolEvent } from './protocol-event.js';

/** A step of the transaction. Repetitions without another event in between are one entry. */
export interface StepEntry {
  readonly kind: 'step';
  readonly step: Step;
  readonly times: number;
  /** Time of the last repetition. */
  readonly untilUs: number;
  /** For a fault that has dropped a response: the process that waits for this response. */
  readonly lostTo?: string | undefined;
}

/** A time without events. */
export interface PauseEntry {
  readonly kind: 'pause';
  readonly us: number;
  /** True if a request of the customer is open. */
  readonly isCustomerWaiting?: boolean;
}

export type TimelineEntry = StepEntry | PauseEntry;

/** A longer time without events gets an entry of its own. */
const minPauseUs = 300_000;

/** The lines of a diagram, from top to bottom. */
export function timelineOf(events: readonly ProtocolEvent[]): TimelineEntry[] {
  const entries = foldRepeats(causalOrder(withoutSecondReports(events)));
  let latestUs = entries[0]?.step.atUs ?? 0;
  let isCustomerWaiting = false;
  return entries.flatMap((entry): TimelineEntry[] => {
    const us = entry.step.atUs - latestUs;
    latestUs = Math.max(latestUs, entry.untilUs);
    const pause = { kind: 'pause', us, isCustomerWaiting } as const;
    const { step } = entry;
    const actors = step.kind === 'local' ? [step.event.process] : [step.message.from, step.message.to];
    if (actors.includes(customer))
      isCustomerWaiting = step.kind !== 'local' && step.message.from === customer;
    const marked = { ...entry, lostTo: receiverOfLostResponse(step, events) };
    // The time that the customer takes before asking again says nothing about the shop.
    const isIdle = actors[0] === customer && isCustomerWaiting;
    return us >= minPauseUs && !isIdle ? [pause, marked] : [marked];
  });
}

/**
 * A service never sends a dropped response, so only its request names the receiver. If the events do record that response
 * as sent, it has an arrow already.
 */
function receiverOfLostResponse(step: Step, events: readonly ProtocolEvent[]): string | undefined {
  if (step.kind !== 'local') return undefined;
  const { process, atUs, what: fault } = step.event;
  if (fault.kind !== 'fault' || fault.action !== 'drop-reply') return undefined;
  const [, message, moment] = fault.point.split('.');
  const request = events
    .filter((event) => event.process === process && event.atUs <= atUs)
    .sort((a, b) => b.atUs - a.atUs)
    .find(({ what }) => what.kind === 'received' && what.message === message)?.what;
  const next = events
    .filter((event) => event.process === process && event.atUs >= atUs && event.what.kind !== 'fault')
    .sort((a, b) => a.atUs - b.atUs)[0]?.what;
  if (next?.kind === 'sent' && next.message.startsWith(`${message}:`)) return undefined;
  return moment === 'before-reply' && request?.kind === 'received' ? request.from : undefined;
}

/** Both the process and the control plane report a crash. */
function withoutSecondReports(events: readonly ProtocolEvent[]): ProtocolEvent[] {
  const gone = new Set<string>();
  return [...events]
    .sort((a, b) => a.atUs - b.atUs)
    .filter(({ process, what }) => {
      if (what.kind === 'crashed' && gone.has(process)) return false;
      if (what.kind === 'crashed' || (what.kind === 'fault' && what.action === 'crash')) gone.add(process);
      else gone.delete(process);
      return true;
    });
}

/** Folds repeated faults, and repeated messages of a branch in doubt, into one entry until another event. */
function foldRepeats(steps: readonly Step[]): StepEntry[] {
  const entries: StepEntry[] = [];
  const repeated = new Map<string, number>();
  for (const step of steps) {
    const key = repetitionOf(step);
    const place = key === undefined ? undefined : repeated.get(key);
    const first = place === undefined ? undefined : entries[place];
    if (place !== undefined && first !== undefined) {
      entries[place] = { ...first, times: first.times + 1, untilUs: step.atUs };
      continue;
    }
    if (key === undefined) repeated.clear();
    else repeated.set(key, entries.length);
    entries.push({ kind: 'step', step, times: 1, untilUs: step.atUs });
  }
  return entries;
}

/** Steps with the same key are repetitions. */
function repetitionOf(step: Step): string | undefined {
  if (step.kind === 'delivered' && step.message.text.endsWith('in doubt'))
    return `${step.message.from} ${step.message.text}`;
  if (step.kind !== 'local' || step.event.what.kind !== 'fault') return undefined;
  const { point, action } = step.event.what;
  return `${step.event.process} ${point} ${action}`;
}
