import { lineFailure, type HistoryEvent } from './history-event.js';

interface TimedEvent {
  readonly event: HistoryEvent;
  /** Only times of one kind can be compared. A `text` has an unknown format. */
  readonly kind: 'number' | 'date' | 'local-date' | 'text';
  readonly at: bigint | string;
}

const decimal = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,2}))?$/i;
const isoDate = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))? ?(Z|[+-]\d\d:?\d\d)?$/i;
/** Times are whole multiples of 10^-24, so that comparing them is exact. */
const fractionDigits = 24;

/**
 * Sorts the events of a file whose lines are not in the order of their times, such as the joined logs of several
 * clients. Returns undefined if the lines are in order.
 *
 * @throws Failure if the times contradict the lines, but do not determine an order themselves
 */
export function sortByTime(events: readonly HistoryEvent[]): HistoryEvent[] | undefined {
  const timed = events.flatMap((event) =>
    event.time === undefined ? [] : [readTime(event, event.time.trim())],
  );
  const otherKind = timed.find(({ kind }) => kind !== timed[0]?.kind);
  if (otherKind !== undefined)
    throw lineFailure(
      otherKind.event,
      'its time has another format than the first time, so their order is unknown',
    );
  const early = timed.find(({ at }, index) => at < (timed[index - 1]?.at ?? at));
  if (early === undefined) return undefined;
  if (early.kind === 'text' || timed.length < events.length)
    throw lineFailure(
      early.event,
      'its time seems out of order. To be sorted, every event needs a time as a number or in ISO 8601',
    );
  timed.sort((one, other) => Number(one.at > other.at) - Number(one.at < other.at));
  refuseTies(timed);
  return timed.map(({ event }) => event);
}

/** Whether an operation ended before another one began can decide the verdict. */
function refuseTies(sorted: readonly TimedEvent[]): void {
  let first = sorted[0];
  let hasOtherProcess = false;
  let hasOtherType = false;
  for (const timed of sorted) {
    if (first?.at !== timed.at) [first, hasOtherProcess, hasOtherType] = [timed, false, false];
    hasOtherProcess ||= timed.event.process !== first.event.process;
    hasOtherType ||= (timed.event.type === 'invoke') !== (first.event.type === 'invoke');
    if (hasOtherProcess && hasOtherType)
      throw lineFailure(
        timed.event,
        `it has the same time as line ${first.event.line}, and the lines are not in the order of time. Sort them, or record finer times`,
      );
  }
}

function readTime(event: HistoryEvent, text: string): TimedEvent {
  const [, whole, fraction, exponent = 0] = decimal.exec(text) ?? [];
  if (whole !== undefined) return { event, kind: 'number', at: scale(whole, fraction, Number(exponent)) };
  const [, day, time, subSecond, zone] = isoDate.exec(text) ?? [];
  const seconds = Date.parse(`${day}T${time}${zone ?? 'Z'}`) / 1_000;
  if (Number.isNaN(seconds)) return { event, kind: 'text', at: text };
  return {
    event,
    kind: zone === undefined ? 'local-date' : 'date',
    at: scale(String(seconds)) + scale('0', subSecond),
  };
}

function scale(whole: string, fraction = '', exponent = 0): bigint {
  const digits = Math.max(0, fractionDigits + exponent);
  return BigInt(whole + fraction.padEnd(digits, '0').slice(0, digits));
}
