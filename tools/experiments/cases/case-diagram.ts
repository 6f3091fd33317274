import type { CaseOrder } from '#contract/console/customer-case.js';
import type { StepMark } from '#contract/console/experiment.js';
import { customer, withCustomer } from '#protocols/trace/customer.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Words } from '../phrases.js';
import type { Scene } from '../trial/scene.js';
import { labelOf } from './case-cause.js';
import { tell } from './case-phrases.js';
import type { Attempt } from './purchase.js';

/** An order has about 30 events, but a step that is repeated forever adds thousands. */
const maxEvents = 70;
/** A larger contradiction between a request and its events means that the shop has another clock. */
const maxSkewMs = 50;

export async function readEvents({ shop }: Scene, id: string): Promise<readonly ProtocolEvent[]> {
  return (await shop.host.control.transaction(id).catch(() => undefined))?.events ?? [];
}

/** False if the process that the customer called has lost its events. */
export const hasStart = ([first]: readonly ProtocolEvent[]): boolean =>
  /^(order|monolith)\b/.test(first?.process ?? '');

/** Returns the start of the measurement on the clock of the events. */
function findStartUs(
  beginsAtEpochMs: number,
  attempts: readonly Attempt[],
  events: readonly ProtocolEvent[],
): number {
  const [first, last, entry] = [attempts[0], attempts.at(-1), events[0]];
  if (first === undefined || last === undefined || entry === undefined) return beginsAtEpochMs * 1_000;
  const entryMs = entry.atUs / 1_000 - beginsAtEpochMs;
  // Without an answer, the shop may have begun the order at any later time.
  const latestMs = last.outcome === 'success' ? last.endedAtMs : Infinity;
  const isPossible = entryMs >= first.sentAtMs - maxSkewMs && entryMs <= latestMs + maxSkewMs;
  return isPossible ? beginsAtEpochMs * 1_000 : entry.atUs - first.sentAtMs * 1_000;
}

function withCalls(events: readonly ProtocolEvent[], calls: readonly Attempt[]): ProtocolEvent[] {
  const [entry] = events;
  if (entry === undefined) return [];
  const { gid } = entry;
  const receipt = (
    { process: from, atUs: sentAtUs }: ProtocolEvent,
    process: string,
    message: string,
    atUs = sentAtUs + 1,
  ): ProtocolEvent => ({ gid, process, atUs, what: { kind: 'received', message, from, sentAtUs } });
  const send = (from: string, to: string, message: string, atUs: number): ProtocolEvent[] => {
    const sent: ProtocolEvent = {
      gid,
      process: from,
      atUs: Math.round(atUs),
      what: { kind: 'sent', message, to },
    };
    return [sent, receipt(sent, to, message)];
  };
  const orders = calls.filter(({ request }) => request !== 'look-up');
  const all = [...withCustomer(events, orders)];
  // The order's events prove that its request has arrived, even if no instance has answered.
  const request = all[events.length];
  if (request !== undefined && !orders[0]?.servedBy)
    all.push(receipt(request, entry.process, orders[0]?.request ?? '', entry.atUs - 1));
  // `withCustomer` would draw a stale answer as a rejection of the order.
  const read = calls.find((call) => call.request === 'look-up');
  if (read === undefined) return all;
  const { servedBy = '', status, sentAtMs, endedAtMs } = read;
  // The customer reads at the very moment of the confirmation, which must be drawn first.
  const sentAtUs = Math.max(sentAtMs * 1_000, (all.at(-1)?.atUs ?? 0) + 1);
  return [
    ...all,
    ...send(customer, servedBy, 'read', sentAtUs),
    ...send(servedBy, customer, `${status} stale`, Math.max(endedAtMs * 1_000, sentAtUs + 2)),
  ];
}

/** Combines the events of an order with the customer's calls and the timeline's steps, on one clock. */
export async function traceOrder(
  scene: Scene,
  id: string,
  attempts: readonly Attempt[],
  marks: readonly StepMark[],
): Promise<CaseOrder> {
  const all = await readEvents(scene, id);
  const startUs = Math.round(findStartUs(scene.seen.load.origins?.[0]?.beginsAtEpochMs ?? 0, attempts, all));
  const toUs = (atMs: number): number => startUs + atMs * 1_000;
  const calls = attempts.map((attempt) => ({
    ...attempt,
    sentAtMs: toUs(attempt.sentAtMs) / 1_000,
    endedAtMs: toUs(attempt.endedAtMs) / 1_000,
    servedBy: attempt.servedBy === 'front-door' ? undefined : attempt.servedBy,
  }));
  const shown = all.slice(0, maxEvents);
  const events = hasStart(shown) ? withCalls(shown, calls) : shown;
  const endUs = Math.max(...events.map(({ atUs }) => atUs));
  const moments = marks.flatMap((mark) => {
    const { fromMs, toMs } = mark;
    const at = (atMs: number, { en, zh }: Words): CaseOrder['moments'][number] => ({
      atUs: toUs(atMs),
      text: en,
      zh,
    });
    const hasEnded = toMs > fromMs && toUs(toMs) <= endUs;
    const end = (mark.verb === 'release' ? tell.rolledOut : tell.endOf)(labelOf(mark));
    return [at(fromMs, labelOf(mark)), ...(hasEnded ? [at(toMs, end)] : [])];
  });
  const remark =
    all.length === 0
      ? tell.forgotten
      : !hasStart(all)
        ? tell.withoutStart
        : all.length > maxEvents
          ? tell.shortened(maxEvents, all.length)
          : '';
  return { id, caption: tell.messages(id, remark), events, startUs, moments };
}
