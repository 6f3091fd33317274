import { contradictionCode } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';
import { abortedAloneCode } from '#protocols/commit/three-phase-commit/participant.js';
import { decisions, isRepairPhase } from '#transactions/participant/branch-message.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import type { Clock } from '#transactions/runtime/clock.js';
import type { Count, Durations, Level, Log } from '#transactions/runtime/observers.js';
import { TransactionRuntime, type BranchSender } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { BranchInbox } from './adapters/participant-channels.js';
import type { Term } from './domain/active-coordinator.js';
import type { CoordinatorLog } from './domain/coordinator-log.js';
import { InDoubt } from './domain/in-doubt.js';
import { Repairs, type RepairSender } from './domain/repair.js';

export interface TermParts {
  readonly number: number;
  readonly log: CoordinatorLog;
  /** Opens the channels to the participants, whose responses go to the inbox. */
  readonly connect: (inbox: BranchInbox) => BranchSender & RepairSender & Term['channels'];
  /** Called when another coordinator has a later term. */
  readonly depose: (why: string, laterTerm?: number) => void;
  /** Maximum number of open transactions. */
  readonly maxOpen: number;
  /**
   * True if the log and the participants are in separate PostgreSQL clusters. A failover of one cluster can then lose
   * its part of a transaction, while the other clusters keep their parts.
   */
  readonly hasOwnCluster?: boolean;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly metrics: {
    readonly transactions: Durations;
    readonly transactionsOpen: Level;
    readonly transactionsDiverged: Count;
    readonly inDoubt: Count;
  };
  readonly logger: Log;
  readonly clock: Clock;
}

/** Creates and connects the objects that a coordinator uses during one term. */
export function openTerm({ number, log, connect, depose, maxOpen, ...parts }: TermParts): Term {
  const channels = connect({
    receive: (gid, answer) => {
      // With separate clusters, ignore a 3PC branch's report that it has committed by timeout, because a failover may
      // have lost the log's pre-commit record. The branch's reply to the coordinator's next message will show whether
      // the branch's outcome contradicts the logged decision.
      const isCommittedAlone = answer.type === 'decided-alone' && answer.outcome === 'committed';
      if (!isCommittedAlone || parts.hasOwnCluster !== true) runtime.receive(gid, answer);
    },
    repairAnswered: (gid, branch, phase, result) => repairs.receive(gid, branch, phase, result),
    correlationOf: (gid) => runtime.correlationOf(gid),
    rejected: (gid, branch, phase, code, knownTerm) => {
      if (code === 'old-term') depose('a participant knows a later term', knownTerm);
      if (phase === undefined) return;
      if (isRepairPhase(phase)) {
        if (code === contradictionCode) repairs.receive(gid, branch, phase, 'refused');
        if (code === 'unproven') repairs.receive(gid, branch, phase, code);
        return;
      }
      // Other rejections are left to the protocol's retries. These two are permanent: the message conflicts with the
      // branch's stored state, or a failover or a faulty release has lost the branch after its vote.
      const isLost = code === 'unknown-transaction' && decisions.has(phase);
      if (code === contradictionCode || isLost) contradicted(gid, branch, phase);
    },
    inDoubt: (inquiry) => void inDoubt.answer(inquiry),
    decidedAlone: (inquiry, outcome) => void inDoubt.decidedAlone(inquiry, outcome),
  });
  const contradicted = (gid: string, branch: number, phase: Phase): void => {
    if (phase === 'cancel' || phase === 'abort') return runtime.endCommittedBranch(gid, branch, phase);
    // In these two phases of 3PC, a contradiction means that the participant has lost the branch's vote.
    // Treat the branch as if it had aborted by timeout.
    const hasLostVote = phase === 'pre-commit' || phase === 'do-commit';
    runtime.receive(gid, {
      type: 'refused',
      branch,
      phase,
      code: hasLostVote ? abortedAloneCode : contradictionCode,
    });
  };
  const isOpen = (gid: string): boolean => runtime.isOpen(gid);
  const runtime = new TransactionRuntime({ ...parts, log, sender: channels, maxOpen });
  const inDoubt = new InDoubt({ ...parts, log, isOpen });
  const repairs = new Repairs({ ...parts, log, sender: channels, isOpen });
  return { number, log, runtime, inDoubt, repairs, channels };
}
