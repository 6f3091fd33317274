import { setTimeout as sleep } from 'node:timers/promises';
import { Problem } from '#contract/errors/problem.js';
import { RehearseRepairReply } from '#generated/tristate/audit/v1/audit.js';
import type { ReadLogReply } from '#generated/tristate/coordinator/v1/coordinator.js';
import { Intent, Protocol } from '#generated/tristate/transaction/v1/transaction.js';
import {
  decideRepair,
  decideWithoutRehearsal,
  type Direction,
  type Rehearsal,
  type RepairDecision,
  type RepairFacts,
} from '#protocols/commit/repair-decision.js';
import type { Books } from './check-invariants.js';
import { readEvidence, sourcesOf } from './repair-evidence.js';

export interface RepairLog {
  /** @throws Problem if no coordinator responds */
  readForRepair(gid: string): Promise<ReadLogReply>;
}

/** The reply of each service that has a branch, by the name of the service. */
export type Replies = ReadonlyMap<string, RehearseRepairReply>;

/** A transaction, and the repair that it needs now. */
export interface Examination {
  readonly gid: string;
  readonly intent: Intent;
  readonly facts: RepairFacts;
  /** Undefined if the decision needed no rehearsal. */
  readonly replies?: Readonly<Record<Direction, Replies>>;
  readonly decision: RepairDecision;
}

const pauseForEndMs = 500;
const maxPausesForEnd = 6;

/** Reads the facts of a transaction, rehearses both directions, and decides. It changes nothing. */
export async function examine(books: Books, log: RepairLog, gid: string): Promise<Examination> {
  const found = await readEnded(books, log, gid);
  const decision = decideWithoutRehearsal(found.facts);
  if (decision !== undefined) return { ...found, decision };
  const replies = {
    complete: await rehearse(books, found, 'complete'),
    undo: await rehearse(books, found, 'undo'),
  };
  const rehearsed = { ...found, replies, decision: decide(found.facts, replies) };
  if (rehearsed.decision.action !== 'refuse') return rehearsed;
  // A simultaneous repair may have removed the difference before the rehearsal.
  const facts = { ...found.facts, differs: (await readEnded(books, log, gid)).facts.differs };
  return { ...rehearsed, facts, decision: decide(facts, replies) };
}

export function decide(facts: RepairFacts, replies: Record<Direction, Replies>): RepairDecision {
  return decideRepair(facts, { complete: combine(replies.complete), undo: combine(replies.undo) });
}

/** Waits until the transaction has ended, and returns its facts. */
export async function readEnded(
  books: Books,
  log: RepairLog,
  gid: string,
): Promise<Pick<Examination, 'gid' | 'intent' | 'facts'>> {
  for (let pause = 0; pause < maxPausesForEnd; pause += 1) {
    const { intent: stored, ...evidence } = await readEvidence(books, gid, await log.readForRepair(gid));
    const { logged } = evidence;
    if (stored === undefined && logged.size === 0) throw new Problem('unknown-transaction');
    const intent = stored ?? Intent.create();
    const promisesOneOutcome = stored !== undefined && intent.protocol !== Protocol.NONE;
    const isOpen = intent.status === 'PENDING' || (logged.has('begin') && !logged.has('end'));
    const status = intent.status === '' ? 'lost' : intent.status === 'CONFIRMED' ? 'CONFIRMED' : 'REJECTED';
    if (!isOpen || intent.protocol === Protocol.NONE)
      return { gid, intent, facts: { ...evidence, status, promisesOneOutcome } };
    await sleep(pauseForEndMs);
  }
  throw stillOpen();
}

export async function rehearse(
  books: Books,
  { gid, intent: { branches } }: Pick<Examination, 'gid' | 'intent'>,
  direction: Direction,
): Promise<Replies> {
  const request = { gid, branches, isWanted: direction === 'complete' };
  const services = [...new Set(branches.map(({ participant }) => participant))];
  const replyOf = async (service: string): Promise<[string, RehearseRepairReply]> => [
    service,
    (await sourcesOf(books).get(service)?.rehearseRepair?.(request)) ?? removedService,
  ];
  return new Map(await Promise.all(services.map(replyOf)));
}

const removedService = RehearseRepairReply.create({
  differences: ['its branch cannot be read'],
  doubts: ['it has a branch, but is no participant now. Decide whether to add it again'],
  isUnproven: true,
});

/** Combines the replies of the services. Each text then begins with its service. */
export function combine(replies: Replies): Rehearsal {
  // Unexplained totals in a service that needs no change do not stop the repair of another service.
  const changing = [...replies].filter(([, { differences }]) => differences.length > 0);
  const collect = (field: 'differences' | 'doubts' | 'refusals'): string[] =>
    (changing.length > 0 ? changing : [...replies]).flatMap(([service, reply]) =>
      reply[field].map((text) => `${service}: ${text}`),
    );
  return {
    differences: collect('differences'),
    doubts: collect('doubts'),
    refusals: collect('refusals'),
    fallibleBranches: changing.flatMap(([, reply]) => reply.fallibleBranches),
    undoneBranches: changing.flatMap(([, reply]) => reply.undoneBranches),
  };
}

export function stillOpen(): Problem {
  return new Problem('upstream-unavailable', 'The transaction has not ended yet: retry');
}
