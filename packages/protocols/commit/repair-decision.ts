// Decides how to repair one transaction. The control plane reads the facts, rehearses, and carries the decision out.

/** The state of a transaction that has ended, according to the services and the coordinator's log. */
export interface RepairFacts {
  /** The status at the service that began the transaction, or `lost` if that service has no record of it. */
  readonly status: 'CONFIRMED' | 'REJECTED' | 'lost';
  /** True if `verify` finds that the services disagree about the transaction. */
  readonly differs: boolean;
  /** False for the protocol `none`. */
  readonly promisesOneOutcome: boolean;
  /** The kinds of the transaction's log records. */
  readonly logged: ReadonlySet<string>;
  /** Why the stored branches cannot be trusted, and what a person has to decide. */
  readonly doubt?: string | undefined;
}

/** The result of repairing all branches in one direction, in database transactions that were rolled back. */
export interface Rehearsal {
  /** The changes that the books need. */
  readonly differences: readonly string[];
  /** Why a change is unsafe or impossible, and what a person has to decide. */
  readonly doubts: readonly string[];
  /** Why a branch cannot do its work, such as a lack of money. */
  readonly refusals: readonly string[];
  /** The branches whose change can still fail, because it depends on data that customers change. */
  readonly fallibleBranches: readonly number[];
  /** The branches that refuse their work because a repair has undone them. */
  readonly undoneBranches: readonly number[];
}

export type Direction = 'complete' | 'undo';
export type Rehearsals = Readonly<Record<Direction, Rehearsal>>;

/** Tells the coordinator how to keep the invariants if a change fails after its rehearsal. */
export interface RepairPlan {
  /** The branches to change before all others, in this order. */
  readonly fallibleBranches: number[];
  /**
   * False if each change brings a branch into line with the status, so that stopping halfway does no harm. True if the
   * status changes too. If a fallible branch then fails, the coordinator reverts the earlier changes.
   */
  readonly changesStatus: boolean;
  /** If there are any, the coordinator only reverts the undo of these branches, and stops. */
  readonly restoredBranches: number[];
}

export type RepairDecision =
  | { readonly action: 'nothing' }
  | { readonly action: 'refuse'; readonly reasons: readonly string[] }
  /** A crash has interrupted an undo that can no longer end, so the undone branches get their work back. */
  | { readonly action: 'restore'; readonly reasons: readonly string[]; readonly plan: RepairPlan }
  | { readonly action: Direction; readonly changes: readonly string[]; readonly plan: RepairPlan };

const nothing: RepairDecision = { action: 'nothing' };
const refuse = (...reasons: string[]): RepairDecision => ({ action: 'refuse', reasons });

/** Returns the decision if the facts alone settle it, and undefined if `decideRepair` needs rehearsals. */
export function decideWithoutRehearsal(facts: RepairFacts): RepairDecision | undefined {
  // A confirmed or rejected transaction is always rehearsed, because `verify` does not compare all that a branch stores.
  if (facts.status === 'lost' && !facts.differs && !awaitsRepair(facts)) return nothing;
  if (facts.doubt !== undefined) return refuse(facts.doubt);
  if (facts.promisesOneOutcome) return undefined;
  return facts.differs
    ? refuse('The protocol none promises no common outcome. Decide whether to settle it by hand')
    : nothing;
}

/** Chooses a direction only if its rehearsal has succeeded at every branch. */
export function decideRepair(facts: RepairFacts, rehearsals: Rehearsals): RepairDecision {
  const { complete, undo } = rehearsals;
  const isPromised = isCompletionPromised(facts);
  // After an abort the customer may have been told of a rejection, and so must not be charged now.
  const wouldChargeAfterAbort = facts.logged.has('abort') && complete.differences.length > 0;
  const action = isPromised && !wouldChargeAfterAbort && complete.refusals.length === 0 ? 'complete' : 'undo';
  const whyNotCompleted = isPromised ? complete.refusals : [];

  const doubts = [...(isPromised ? complete.doubts : []), ...(action === 'undo' ? undo.doubts : [])];
  if (doubts.length > 0) {
    const restoredBranches = isPromised && facts.status === 'CONFIRMED' ? [...complete.undoneBranches] : [];
    const plan = { fallibleBranches: [], changesStatus: false, restoredBranches };
    if (restoredBranches.length > 0) return { action: 'restore', reasons: doubts, plan };
    const advice = `To let a repair complete it, add what is missing (${whyNotCompleted.join(', ')})`;
    return refuse(...doubts, ...(whyNotCompleted.length > 0 ? [advice] : []));
  }

  const { differences, fallibleBranches } = rehearsals[action];
  if (differences.length === 0 && !awaitsRepair(facts))
    return facts.differs
      ? refuse('The services disagree, but no branch shows why. Decide whether to settle it by hand')
      : nothing;

  const ascending = fallibleBranches.toSorted((one, other) => one - other);
  const plan = {
    fallibleBranches: action === 'complete' ? ascending : ascending.toReversed(),
    changesStatus: facts.status === (action === 'complete' ? 'REJECTED' : 'CONFIRMED'),
    restoredBranches: [],
  };
  return { action, changes: [...whyNotCompleted, ...differences], plan };
}

/** True if an earlier repair has begun to undo the transaction, and has not ended. */
export function isUndoing({ logged }: RepairFacts): boolean {
  return logged.has('undoing') && !logged.has('repaired');
}

/** True if the log shows a divergence or an undo that no repair has ended. */
function awaitsRepair(facts: RepairFacts): boolean {
  return isUndoing(facts) || (facts.logged.has('diverged') && !facts.logged.has('repaired'));
}

/** True if the customer has a confirmation, or if the coordinator has decided to commit and a branch has diverged. */
function isCompletionPromised(facts: RepairFacts): boolean {
  if (isUndoing(facts)) return false;
  if (facts.status === 'CONFIRMED') return true;
  // Money and stock must not stay taken for an order that no longer exists.
  if (facts.status === 'lost' && facts.differs) return false;
  return awaitsRepair(facts) && !facts.logged.has('abort');
}
