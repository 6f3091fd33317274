import { once } from 'node:events';
import type { z } from 'zod';
import type { predictedRepairSchema } from '#contract/control/fault-schemas.js';
import { Problem } from '#contract/errors/problem.js';
import type { Direction } from '#protocols/commit/repair-decision.js';
import { Semaphore } from '#service-kit/overload/semaphore.js';
import type { Books } from './check-invariants.js';
import { decide, examine, type Examination, type RepairLog } from './examine-repair.js';
import { sourcesOf } from './repair-evidence.js';
import { announce } from './repair-transaction.js';

type PredictedRepair = z.infer<typeof predictedRepairSchema>;

const maxConcurrentExaminations = 4;
/** The time limit of a dry run, well before nginx ends the request. */
const maxPredictingMs = 60_000;
/** The share of that time for the examination of single transactions. The sequences get the rest. */
const examiningShare = 0.5;

/**
 * Returns the results that the repairs would have if they ran in the order of `gids`. It changes nothing. If time runs
 * out, it returns the results of only the first transactions.
 *
 * Repairs compete: if two unpaid orders have money for one, each order alone could be completed, but only the first
 * will be. So the services rehearse all decisions as a sequence. If that changes a decision, then the later repairs
 * would meet other books, and the services rehearse again. Each round settles at least the first changed decision.
 */
export async function predictRepairs(
  books: Books,
  log: RepairLog,
  gids: readonly string[],
  timeUp = AbortSignal.timeout(maxPredictingMs),
): Promise<PredictedRepair[]> {
  const ended = once(timeUp, 'abort').then(() => undefined);
  const permits = new Semaphore(maxConcurrentExaminations);
  const endsAtMs = performance.now() + examiningShare * maxPredictingMs;
  const examineInTime = async (gid: string): Promise<(Examination | PredictedRepair)[]> =>
    performance.now() < endsAtMs
      ? [await examine(books, log, gid).catch((error) => unfinished(gid, error))]
      : [];
  const alone = (await Promise.all(gids.map((gid) => permits.use(() => examineInTime(gid))))).flat();
  let sequence = alone.filter((found) => 'decision' in found);
  let settled = 1;
  while (settled < sequence.length && !timeUp.aborted) {
    const previous = sequence;
    const decided = await Promise.race([decideInSequence(books, previous, timeUp), ended]);
    if (decided === undefined) break;
    sequence = [...previous.slice(0, settled), ...decided.slice(settled)];
    const changed = sequence.findIndex(
      ({ decision }, at) => decision.action !== previous[at]?.decision.action,
    );
    settled = changed < 0 ? sequence.length : changed + 1;
  }
  const byGid = new Map(sequence.map((examination) => [examination.gid, examination]));
  const firstOpen = alone.findIndex(({ gid }) => gid === sequence[settled]?.gid);
  return alone
    .slice(0, firstOpen < 0 ? undefined : firstOpen)
    .map((found) => ('decision' in found ? predict(byGid.get(found.gid) ?? found) : found));
}

/**
 * Decides each repair again, on the books that the present decisions of the earlier repairs would leave. Returns
 * undefined if time runs out.
 */
async function decideInSequence(
  books: Books,
  sequence: readonly Examination[],
  timeUp: AbortSignal,
): Promise<Examination[] | undefined> {
  const copies = sequence.map(({ replies, ...examination }) => ({
    ...examination,
    replies: replies && { complete: new Map(replies.complete), undo: new Map(replies.undo) },
  }));
  const steps = copies.flatMap(({ gid, intent: { branches }, replies, decision: { action } }) => {
    if (replies === undefined) return [];
    // The chosen direction comes last, so that both directions start from the same books.
    const directions: Direction[] = action === 'complete' ? ['undo', 'complete'] : ['complete', 'undo'];
    return directions.map((direction) => ({
      repair: { gid, branches, isWanted: direction === 'complete' },
      isKept: direction === action,
      replies: replies[direction],
    }));
  });
  for (const [service, source] of sourcesOf(books)) {
    if (timeUp.aborted) return undefined;
    // A sequence omits the search for unproven books, so a reply that has found such books stays in force.
    const own = steps.filter(({ replies }) => replies.has(service) && !replies.get(service)?.isUnproven);
    const answer = own.length === 0 ? undefined : await source.rehearseSequence?.({ steps: own });
    for (const [index, reply] of answer?.replies.entries() ?? []) own[index]?.replies.set(service, reply);
  }
  return copies.map(({ replies, ...examination }) =>
    replies === undefined
      ? examination
      : { ...examination, replies, decision: decide(examination.facts, replies) },
  );
}

function predict(examination: Examination): PredictedRepair {
  try {
    return { gid: examination.gid, ...announce(examination) };
  } catch (error) {
    return unfinished(examination.gid, error);
  }
}

/** A passing failure is thrown on, because the repair of that transaction could change all later predictions. */
function unfinished(gid: string, error: unknown): PredictedRepair {
  if (!(error instanceof Problem) || error.httpStatus >= 500) throw error;
  const results: Partial<Record<string, PredictedRepair['result']>> = {
    'repair-refused': 'refused',
    'repair-incomplete': 'incomplete',
  };
  return { gid, result: results[error.code] ?? 'failed', detail: error.message };
}
