import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Count, Log } from '#transactions/runtime/observers.js';
import { RecentTransactions } from '#transactions/runtime/recent-transactions.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CommitProtocol, LogRecord, Outcome, Phase, RefusalCode } from '#protocols/commit/messages.js';
import type { CoordinatorLog, LoggedTransaction } from './active-coordinator.js';

/** Code of an abort without a decision in the log. */
export const presumedAbortCode = 'coordinator-restarted';

/** Maximum number of cached decisions. They save a query of the log for each inquiry. */
const maxRemembered = 1_024;

/** Maximum number of decisions that wait for the log. Beyond it, a refusal decides nothing. */
const maxDeciding = 4_096;

const readAgainMs = 500;

/** A participant's inquiry about one of its branches. */
export interface BranchInquiry {
  readonly gid: string;
  readonly branch: number;
  /** The phase that the branch has completed; undefined if unknown. */
  readonly phase: Phase | undefined;
  /** Name of the process. */
  readonly from: string;
  /** Sends the decision to the participant, which needs no action for it. */
  sendDecision(phase: Phase, code: string): void;
}

interface Decision {
  readonly outcome: Outcome;
  readonly protocol: CommitProtocolName | undefined;
}

interface InDoubtParts {
  readonly log: CoordinatorLog;
  readonly isOpen: (gid: string) => boolean;
  readonly trace: Trace;
  /** Default: the system's. */
  readonly clock?: Clock;
  readonly metrics: { readonly inDoubt: Count; readonly transactionsDiverged: Count };
  readonly logger: Log;
}

/**
 * Answers participants that wait for a decision (the inquiry of R*; Mohan, Lindsay and Obermarck, TODS 1986,
 * section 3). Either the decision is in the log, or the transaction is aborted (presumed abort). Unlike in
 * R*, the abort is logged before the response. Since the begin record is not forced, the transaction may be
 * requested again, and must not be committed then.
 */
export class InDoubt {
  private readonly deciding = new Map<string, Promise<Decision | undefined>>();
  private readonly decided = new RecentTransactions<Decision>(maxRemembered);
  private isOpenTakenUp = false;

  constructor(private readonly parts: InDoubtParts) {}

  /**
   * Call this when all open transactions of earlier terms are recovered. From then on, a transaction that is
   * not open can be aborted.
   */
  begin(): void {
    this.isOpenTakenUp = true;
  }

  /** Whether the log contains the outcome of this transaction, or is about to. */
  knows(gid: string): boolean {
    return this.decided.get(gid) !== undefined || this.deciding.has(gid);
  }

  /** Whether the transaction may have been aborted here so long ago that only the log knows it. */
  mayHaveForgotten(gid: string): boolean {
    return this.decided.mayHaveForgotten(gid);
  }

  /**
   * Aborts a transaction instead of starting it. It must be neither open nor in the log. Its caller acts on the refusal,
   * which must therefore bind all other requests for this transaction, in all terms.
   */
  async refuse(transaction: Transaction, code: RefusalCode): Promise<Outcome | 'overloaded'> {
    if (this.deciding.size >= maxDeciding) return 'overloaded';
    const { gid } = transaction;
    const decision: Decision = { outcome: { outcome: 'aborted', code }, protocol: undefined };
    const deciding = this.logAbort(transaction, code).then(() => {
      this.decided.set(gid, decision);
      this.deciding.delete(gid);
      return decision;
    });
    this.deciding.set(gid, deciding);
    return (await deciding).outcome;
  }

  /** Waits for a decision that is being read or made. */
  async settled(gid: string): Promise<void> {
    await this.deciding.get(gid);
  }

  async answer(inquiry: BranchInquiry): Promise<void> {
    const { gid, branch } = inquiry;
    // An open transaction, or one that is about to be recovered, will inform the branch itself. A presumed
    // abort before that could contradict the votes and a commit of the other branches.
    if (!this.isOpenTakenUp || this.parts.isOpen(gid)) return;
    try {
      const decision = await this.decide(inquiry);
      if (decision === undefined) return;
      const phase = phaseOf(decision, inquiry.phase);
      if (phase === undefined) return;
      const { outcome } = decision;
      inquiry.sendDecision(phase, outcome.outcome === 'committed' ? '' : outcome.code);
      this.parts.metrics.inDoubt.inc({ outcome: outcome.outcome });
      this.parts.logger.info({ gid, branch, phase }, 'sent the decision to a branch in doubt');
    } catch (error) {
      // The participant retries.
      this.parts.logger.warn({ err: error, gid }, 'cannot respond to a branch in doubt');
    }
  }

  /** 3PC: a branch has decided alone after its transaction was removed here. */
  async decidedAlone({ gid, branch, from }: BranchInquiry, outcome: 'committed' | 'aborted'): Promise<void> {
    const { log, trace, metrics, logger } = this.parts;
    const found = await this.readAgain(gid);
    const decision = found === undefined ? undefined : decisionOf(found.records);
    if (found === undefined || decision === undefined || decision.outcome === outcome) return;
    const detail = `the coordinator decided ${decision.outcome}, branch ${branch} at ${from} ${outcome}`;
    metrics.transactionsDiverged.inc({});
    logger.error({ gid, branches: [branch], messages: detail }, 'a transaction has diverged');
    trace.record(gid, found.transaction.correlationId, { kind: 'diverged', branches: [branch], detail });
    await log.append(found.transaction, { kind: 'diverged', branches: [branch] }, true);
  }

  /** Reads until the log responds: the participant does not repeat that it has decided. */
  private async readAgain(gid: string): Promise<LoggedTransaction | undefined> {
    const { log, logger, clock = systemClock } = this.parts;
    for (;;) {
      try {
        return await log.read(gid);
      } catch (error) {
        logger.warn(
          { err: error, gid },
          'cannot read the decision about a branch that decided alone; retrying',
        );
        await new Promise<void>((resolve) => clock.after(readAgainMs, resolve));
      }
    }
  }

  private async decide(inquiry: BranchInquiry): Promise<Decision | undefined> {
    const { gid } = inquiry;
    const remembered = this.decided.get(gid);
    if (remembered !== undefined) return remembered;
    let deciding = this.deciding.get(gid);
    if (deciding === undefined) {
      deciding = this.lookUpOrAbort(gid).finally(() => this.deciding.delete(gid));
      this.deciding.set(gid, deciding);
    }
    return deciding;
  }

  private async lookUpOrAbort(gid: string): Promise<Decision | undefined> {
    const { log, isOpen } = this.parts;
    const found = await log.read(gid);
    // The transaction has started again in the meantime.
    if (isOpen(gid)) return undefined;
    const outcome = found === undefined ? undefined : decisionOf(found.records);
    // Only the begin record names the protocol. A presumed abort of an earlier term may have none.
    const hasBegin = found?.records.some(({ kind }) => kind === 'begin') === true;
    const protocol = hasBegin ? found.transaction.protocol : undefined;
    // Branches of the other protocols do not wait for an abort that is not in the log.
    if (outcome === undefined && protocol !== undefined && !commitProtocols[protocol].presumesAbort)
      return undefined;
    if (outcome === undefined) await this.presumeAbort(gid, found);
    const decision: Decision = {
      outcome: outcome ?? { outcome: 'aborted', code: presumedAbortCode },
      protocol,
    };
    this.decided.set(gid, decision);
    return decision;
  }

  private async presumeAbort(gid: string, found: LoggedTransaction | undefined): Promise<void> {
    const transaction: Transaction = found?.transaction ?? {
      gid,
      protocol: '2pc',
      branches: [],
      correlationId: gid,
    };
    await this.logAbort(transaction, presumedAbortCode);
  }

  private async logAbort(transaction: Transaction, code: string): Promise<void> {
    const { log, trace, logger } = this.parts;
    const { gid } = transaction;
    void log.append(transaction, { kind: 'abort', code }, true);
    await log.append(transaction, { kind: 'end' }, true);
    trace.record(gid, transaction.correlationId, { kind: 'logged', record: 'abort', forced: true });
    logger.warn({ gid, code }, 'aborted a transaction without a decision');
  }
}

/** Undefined without a decision in the log. */
export function decisionOf(records: readonly LogRecord[]): Outcome | undefined {
  const aborted = records.find((record) => record.kind === 'abort');
  if (aborted !== undefined) return { outcome: 'aborted', code: aborted.code };
  return records.some(({ kind }) => kind === 'commit' || kind === 'pre-commit')
    ? { outcome: 'committed' }
    : undefined;
}

/**
 * Phase that delivers the decision to a waiting branch; undefined if the protocol has no waiting branches.
 */
function phaseOf({ outcome, protocol }: Decision, asked: Phase | undefined): Phase | undefined {
  const { voting } = protocol === undefined ? presumedProtocol(asked) : commitProtocols[protocol];
  return outcome.outcome === 'committed' ? voting?.commit : voting?.abort;
}

/** The protocol of a transaction without a begin record, by the vote of its branch. */
function presumedProtocol(vote: Phase | undefined): CommitProtocol<unknown> {
  const fits = ({ presumesAbort, voting }: CommitProtocol<unknown>): boolean =>
    presumesAbort && voting?.vote === vote;
  return Object.values(commitProtocols).find(fits) ?? commitProtocols['2pc'];
}
