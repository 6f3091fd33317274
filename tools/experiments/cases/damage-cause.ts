import { invariantNames } from '#contract/invariant-names.js';
import { baseServiceOf, effectsOf, type Effect } from '#protocols/trace/effects.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { formatMoment } from '#rendering/case-text.js';
import type { Words } from '../phrases.js';
import type { InvariantResult } from '../trial/damage.js';
import type { StoredOrder } from './case-books.js';
import type { CaseFacts, Promotion } from './case-facts.js';
import { listed, tell } from './case-phrases.js';

/** An asynchronous replica that becomes the primary lacks only the latest commits. */
const maxLossMs = 30_000;

/** The services whose books the shop's own invariants compare with the orders. */
const servicesOfInvariants = new Map([
  [invariantNames.money, 'account'],
  [invariantNames.debits, 'account'],
  [invariantNames.items, 'inventory'],
]);

/** Every other invariant has the name of its service in its own name. */
const concerns = ({ name }: InvariantResult, service: string): boolean =>
  servicesOfInvariants.has(name)
    ? servicesOfInvariants.get(name) === service
    : name.split(/[\s:,]+/).includes(service);

/**
 * Returns the instances of a service that have worked on an order. The events of an instance end with it, so its
 * responses count too, and without a response the requests that it was sent.
 */
function handlersOf(service: string, events: readonly ProtocolEvent[]): string[] {
  const workers = events.flatMap(({ process, what }) => {
    if (what.kind === 'did') return (what.service ?? baseServiceOf(process)) === service ? process : [];
    const isResponse = what.kind === 'received' && what.message.endsWith(': done');
    return isResponse && baseServiceOf(what.from) === service ? what.from : [];
  });
  const asked = events.flatMap(({ what }) =>
    what.kind === 'sent' && !what.message.includes(':') && baseServiceOf(what.to) === service ? what.to : [],
  );
  return [...new Set(workers.length > 0 ? workers : asked)];
}

/** Returns the failover that has lost work which was committed at this time. */
export function findLoss(
  promotions: readonly Promotion[],
  atMs: number,
  service: string,
): Promotion | undefined {
  const lossy = promotions.filter(
    ({ isLossy, cluster }) => isLossy && (cluster === '' || cluster.startsWith(service)),
  );
  return lossy.find((one) => one.atMs >= atMs) ?? lossy.at(-1);
}

/** @param confirmedAtMs the time at which the customer got the confirmation */
export function tellLoss({ atMs, primary, synchronous }: Promotion, confirmedAtMs: number): Words {
  return (atMs >= confirmedAtMs ? tell.promotedWithout : tell.promotedBefore)(
    primary,
    formatMoment(atMs),
    synchronous,
  );
}

/** Names the instances whose branch disagrees with the order, and says how. */
export function tellDamage(
  { passage: { events, fromMs, toMs }, withVersion }: CaseFacts,
  order: StoredOrder['order'],
  broken: readonly InvariantResult[],
  promotions: readonly Promotion[],
): Words[] {
  const { branches } = effectsOf({ events }, true);
  const isSuspect = ({ service }: Effect): boolean =>
    broken.some((invariant) => concerns(invariant, service));
  const status = typeof order === 'object' ? order.status : order;
  const suspects = branches.some(isSuspect) ? branches.filter(isSuspect) : branches;
  const clauses = suspects.flatMap((effect): Words[] => {
    const { service, state } = effect;
    const handlers = handlersOf(service, events);
    const who = handlers.length === 0 ? service : listed(handlers.map(withVersion));
    const loss = findLoss(promotions, fromMs, service);
    const isLost = loss !== undefined && loss.atMs >= fromMs && loss.atMs - toMs <= maxLossMs;
    // The books of a rejected order can be wrong only by work that they have.
    const hasWork = state === 'moved' || state === 'held' || (state === 'unknown' && isSuspect(effect));
    if (status === 'REJECTED' && hasWork) return [tell.keptWork(who)];
    if (status === 'CONFIRMED' && isLost)
      return [...(state === 'moved' ? [tell.didWork(who)] : []), tellLoss(loss, fromMs)];
    if (handlers.length === 0) return branches.some(isSuspect) ? [tell.handlerForgotten(service)] : [];
    if (!branches.some(isSuspect)) return [tell.handled(who)];
    if (state === 'moved') return [(status === 'CONFIRMED' ? tell.claimedWork : tell.didWork)(who)];
    return [(state === 'returned' || state === 'cancelled' ? tell.claimedUndo : tell.handled)(who)];
  });
  const orderLoss = status === 'absent' ? findLoss(promotions, fromMs, 'order') : undefined;
  return [...clauses, ...(orderLoss === undefined ? [] : [tellLoss(orderLoss, fromMs)])];
}

/** An invariant on sums names no order, so this names only the instances that undid an order in its books. */
export function tellSuspectedUndo(
  { passage: { events }, withVersion }: CaseFacts,
  broken: readonly InvariantResult[],
): Words[] {
  return effectsOf({ events }, true)
    .branches.filter(({ state }) => state === 'returned' || state === 'cancelled')
    .filter(({ service }) => broken.some((invariant) => concerns(invariant, service)))
    .map(({ service }) => handlersOf(service, events))
    .filter((handlers) => handlers.length > 0)
    .map((handlers) => tell.suspectedUndo(listed(handlers.map(withVersion))));
}
