import { isDeepStrictEqual } from 'node:util';
import { Problem } from '#contract/errors/problem.js';
import type { Intent } from '#generated/tristate/transaction/v1/transaction.js';
import { isUndoing, type RepairPlan } from '#protocols/commit/repair-decision.js';
import type { Books } from './check-invariants.js';
import {
  combine,
  examine,
  readEnded,
  rehearse,
  stillOpen,
  type Examination,
  type RepairLog,
} from './examine-repair.js';

export interface Repaired {
  readonly result: 'committed' | 'undone' | 'nothing-to-repair';
  /** The changes of the books, and any unexplained totals in a service that needed no change. */
  readonly detail: string;
}

/** How the coordinator has ended a plan. After `not-begun`, nothing has changed. */
export type Execution = Repaired['result'] | 'not-begun' | 'stopped';

export interface RepairingCoordinator extends RepairLog {
  /** @throws Problem if no coordinator responds */
  repair(gid: string, intent: Intent, plan: RepairPlan): Promise<Execution>;
}

/** A plan fails if a customer spends money, stock or the like after its rehearsal. The repair then makes a new plan. */
const maxPlans = 3;
const resultOf = { complete: 'committed', undo: 'undone' } as const;

/**
 * The repair of one transaction: examine it, let the coordinator carry out the plan, and read the books again. The
 * repair keeps no state between requests, so it can be repeated at any point.
 */
export class RepairTransaction {
  constructor(
    private readonly books: Books,
    private readonly coordinator: RepairingCoordinator,
    private readonly gid: string,
  ) {}

  /**
   * @param mayHaveBegun true if the caller does not know what its previous request has changed
   * @throws Problem `repair-refused` if nothing has changed, `repair-incomplete` after a change, or a passing failure
   */
  async run(isDryRun: boolean, mayHaveBegun = false): Promise<Repaired> {
    const { books, coordinator, gid } = this;
    const first = await examine(books, coordinator, gid);
    if (isDryRun) return announce(first);
    let current = first;
    let hasChanged = false;
    for (let plans = 0; plans < maxPlans && 'plan' in current.decision; plans += 1) {
      const { decision } = current;
      const status = decision.action === 'undo' ? 'REJECTED' : 'CONFIRMED';
      const execution = await coordinator.repair(gid, { ...current.intent, status }, decision.plan);
      if (execution === 'nothing-to-repair') throw stillOpen();
      if (decision.action !== 'restore' && execution === resultOf[decision.action]) {
        const { differences, doubts } = combine(await rehearse(books, current, decision.action));
        if (differences.length === 0 && !(await readEnded(books, coordinator, gid)).facts.differs)
          return { result: execution, detail: [...decision.changes, ...doubts].join('; ') };
      }
      current = await examine(books, coordinator, gid);
      // A coordinator may have changed a branch and died, before its successor answered `not-begun`.
      hasChanged ||= execution !== 'not-begun' || !isDeepStrictEqual(countLeft(current), countLeft(first));
    }
    if ('changes' in current.decision)
      throw incomplete(current, ['Each plan has failed after its rehearsal']);
    if (mayHaveBegun && !hasChanged && current.decision.action === 'refuse') {
      const doubt = 'This attempt has changed nothing, but an interrupted attempt may have';
      throw incomplete(current, [...new Set(current.decision.reasons), doubt]);
    }
    return announce(current, hasChanged);
  }
}

/**
 * Returns the result that a decision leads to.
 *
 * @throws Problem for a refusal: `repair-incomplete` if this or an earlier repair has begun, and else `repair-refused`
 */
export function announce(examination: Examination, hasChanged = false): Repaired {
  const { decision, facts } = examination;
  if (decision.action === 'nothing') return { result: 'nothing-to-repair', detail: '' };
  if ('changes' in decision)
    return { result: resultOf[decision.action], detail: decision.changes.join('; ') };
  const reasons = [...new Set(decision.reasons)];
  if (hasChanged || isUndoing(facts) || decision.action === 'restore') throw incomplete(examination, reasons);
  throw new Problem('repair-refused', `${reasons.join('. ')}.`);
}

/** Returns for each direction how many branches of each service need a change. */
function countLeft({ replies }: Examination): number[][] {
  return [replies?.complete, replies?.undo].map((ofDirection) =>
    [...(ofDirection?.values() ?? [])].map(({ differences }) => differences.length),
  );
}

/** Returns the changes that each direction still needs. */
function findLeft({ replies }: Examination): (readonly string[])[] {
  return [replies?.complete, replies?.undo].map(
    (ofDirection) => combine(ofDirection ?? new Map()).differences,
  );
}

function incomplete(examination: Examination, reasons: readonly string[]): Problem {
  const [toComplete = [], toUndo = []] = findLeft(examination);
  const canComplete = !isUndoing(examination.facts) && examination.facts.status === 'CONFIRMED';
  const sentences = [
    ...reasons,
    ...(canComplete ? [`Left to complete it: ${toComplete.join('; ') || 'nothing'}`] : []),
    `Left to undo it: ${toUndo.join('; ') || 'nothing'}`,
    'Repair again to continue',
  ];
  return new Problem('repair-incomplete', `${sentences.join('. ')}.`);
}
