import { isDeepStrictEqual } from 'node:util';
import { debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import type { ReadLogReply } from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Branch, Intent } from '#generated/tristate/transaction/v1/transaction.js';
import type { AuditSource } from '#transactions/audit/audit.js';
import { branchOf } from '#transactions/branches/branch.js';
import { fromWire, toWireIntent } from '#transactions/branches/formats.js';
import { allGids } from '#transactions/retention/gid-range.js';
import { crossChecksOf, type Books } from './check-invariants.js';
import { findViolations } from './find-violations.js';

/** The state of a transaction according to the services and the coordinator's log. */
export interface Evidence {
  /** True if `verify` finds that the services disagree about it. */
  readonly differs: boolean;
  /** The kinds of its log records. */
  readonly logged: ReadonlySet<string>;
  /** Its branches, with the status at its initiator. The status is empty if the initiator has no record. */
  readonly intent: Intent | undefined;
  /** Why `intent` cannot be trusted, and what a person has to decide. */
  readonly doubt: string | undefined;
}

/** Stands for an order that only its entries know. An undo reads the accounts and products from these entries. */
const lostOrder = toWireIntent('', {
  protocol: 'saga',
  branches: [
    branchOf(reserveStockAction, { items: [{ sku: '?', quantity: 1, priceMinor: 0 }] }),
    branchOf(debitAccountAction, { accountId: allGids.first, amountMinor: 0 }),
  ],
});

/** `crossChecksOf` begins with the money and the stock of orders. */
const checksOfLedgers = 2;

export function sourcesOf({ account, order, inventory, added = [] }: Books): Map<string, AuditSource> {
  const others = added.map(({ service, source }) => [service, source] as const);
  return new Map([...Object.entries({ account, order, inventory }), ...others]);
}

/** @param log read before this call, so that the initiator's status is at least as new as a logged repair */
export async function readEvidence(books: Books, gid: string, log: ReadLogReply): Promise<Evidence> {
  const range = { first: gid, last: gid };
  const logged = new Set(log.records.map(({ kind }) => kind));
  const pauseMs = logged.has('end') ? 0 : undefined;
  const found = await Promise.all(
    (await crossChecksOf(books)).map(({ comparison }) => findViolations(comparison, [range], 1, pauseMs)),
  );
  const { intent, isMismatched, doubt } = await readInitiator(books, gid);
  const differs = isMismatched || found.some(({ count }) => count > 0);
  const common = { differs, logged };
  if (intent !== undefined)
    return { ...common, intent, doubt: doubt ?? findConflict(intent.branches, log.begun?.branches ?? []) };
  if (!differs) return { ...common, intent: log.begun, doubt: undefined };
  const isConfirmed = found.some(({ examples }) => examples.some(({ ordered }) => ordered !== undefined));
  const isOnlyInLedgers = !isMismatched && found.slice(checksOfLedgers).every(({ count }) => count === 0);
  const isKnown = !isConfirmed && (log.begun !== undefined || isOnlyInLedgers);
  const unknown =
    'The service that began the transaction reports no branches. Decide whether to settle it by hand';
  return { ...common, intent: log.begun ?? lostOrder, doubt: isKnown ? undefined : unknown };
}

async function readInitiator(books: Books, gid: string): ReturnType<Required<AuditSource>['readIntent']> {
  for (const [service, source] of sourcesOf(books)) {
    const reply = await source.readIntent?.(gid);
    if (reply === undefined || (reply.intent === undefined && !reply.isMismatched)) continue;
    // The branches of orders and transfers name no initiator.
    if (service !== 'account' && service !== 'order')
      for (const branch of reply.intent?.branches ?? []) branch.initiator = service;
    return reply;
  }
  return { isMismatched: false };
}

/**
 * A faulty initiator can store one thing and send another. Its stored record counts only if the log supports it: at most
 * one logged branch may differ, and only in its numbers, because the other branches of an order or a transfer imply them.
 */
function findConflict(stored: readonly Branch[], logged: readonly Branch[]): string | undefined {
  const isStored = (branch: Branch, read: (branch: Branch) => unknown): boolean =>
    stored.some(
      (other) => other.actionName === branch.actionName && isDeepStrictEqual(read(other), read(branch)),
    );
  const withoutNumbers = ({ payload }: Branch): unknown =>
    JSON.parse(payload.toString(), (_, value: unknown) => (typeof value === 'number' ? 0 : value));
  const [first, ...more] = logged.filter((branch) => !isStored(branch, (one) => fromWire(one)?.payload));
  if (first === undefined) return undefined;
  if (more.length === 0 && first.initiator === undefined && isStored(first, withoutNumbers)) return undefined;
  return (
    `The coordinator was asked for ${first.actionName} ${first.payload.toString()}, but the service that began the ` +
    'transaction has stored something else. Decide what the customer asked for, and settle it by hand'
  );
}
