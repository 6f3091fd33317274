import type { CommitProtocol } from '../messages.js';
import { voteAndDecide, type VotingState } from '../vote-and-decide.js';

/**
 * Two-phase commit with presumed abort (Gray 1978, section 5.8.3.3; Mohan, Lindsay and Obermarck,
 * "Transaction Management in the R* Distributed Database Management System", TODS 1986).
 *
 * - A yes vote is durable at the participant (PREPARE TRANSACTION).
 * - Phase 1 requests the votes one after another, in an order that all transactions share. A yes vote holds
 *   locks, and different orders would cause deadlocks until a timeout (Havender, "Avoiding Deadlock in
 *   Multitasking Systems", IBM Systems Journal 1968). Phase 2 takes no locks, and sends all messages in
 *   parallel.
 * - The commit record is the decision. It is forced before the first commit message.
 * - Begin and end records are not forced, nor is the abort record after a rejection. Without them no branch
 *   can have committed (presumed abort), and a branch that rejected will reject again.
 * - A branch that does not vote within `voteTimeoutMs` counts as a no. Only the coordinator has this
 *   information, so the abort record is forced. Otherwise recovery could vote again and commit, and a delayed
 *   abort message would then undo one branch of a committed transaction.
 * - The decision is retried without limit. Until it arrives, a branch that voted yes holds its locks.
 */
export type TwoPhaseCommitState = VotingState;

export const twoPhaseCommit: CommitProtocol<TwoPhaseCommitState> = voteAndDecide({
  vote: 'prepare',
  commit: 'commit',
  abort: 'abort',
  prepares: true,
});
