import type { CommitProtocol } from '../messages.js';
import { voteAndDecide, type VotingState } from '../vote-and-decide.js';

/**
 * TCC: try, confirm, cancel (Pardon and Pautasso, "Towards Distributed Atomic Transactions over RESTful
 * Services", 2011). TCC is two-phase commit at the level of the application. A yes vote is a reservation: an
 * ordinary row without locks. Helland ("Life beyond Distributed Transactions: an Apostate's Opinion", CIDR
 * 2007) calls the same messages tentative operation, confirmation and cancellation.
 *
 * - Try reserves everything that confirm needs, and commits. From then on, confirm cannot be rejected.
 * - Other transactions do not wait for a reservation: they use the remaining stock. Deadlocks are impossible,
 *   so all branches are tried in parallel.
 * - The decision is forced before the first confirm, as in 2PC.
 * - Cancel goes to every branch except the one that rejected. A branch that has not received its try records
 *   the cancel, and rejects the late try.
 * - The begin record, the end record and the abort record after a rejection are not forced. The abort record
 *   after a missing vote is forced. two-phase-commit.ts gives the reasons.
 * - Confirm and cancel are retried without limit. Until one of them arrives, the reserved stock is not for
 *   sale.
 */
export const tcc: CommitProtocol<VotingState> = voteAndDecide({
  vote: 'try',
  commit: 'confirm',
  abort: 'cancel',
  prepares: false,
});
