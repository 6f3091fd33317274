import { sleep, systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Count, Log } from '#transactions/runtime/observers.js';
import { RecentTransactions } from '#transactions/runtime/recent-transactions.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CommitProtocol, LogRecord, Outcome, RefusalCode } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';
import type { CoordinatorLog, LoggedTransaction } from './coordinator-log.js';

/** The error code of a presumed abort, in which a transaction is aborted because the log has no decision for it. */
export const presumedAbortCode = 'coordinator-restarted';

/** The maximum number of cached decisions. The cache saves a query of the log when an inquiry is repeated. */
const maxRemembered = 1_024;

/**
 * The maximum number of decisions that are being read from or written to the log at once. At this limit, `refuse`
 * writes no abort record and returns `overloaded`.
 */
const maxDeciding = 4_096;

const readAgainMs = 500;

/** A participant's inquiry about one of its branches. */
export interface BranchInquiry {
  readonly gid: string;
  readonly branch: number;
  /** The phase that the branch has completed; undefined if unknown. */
  readonly phase: Phase | undefined;
  /** The name of the participant's process. */
  readonly from: string;
  /** Sends the decision back on the inquiry's stream. The message does not need the branch's action or payload. */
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
  /** Default: the system clock. */
  readonly clock?: Clock;
  readonly metrics: { readonly inDoubt: Count; readonly transactionsDiverged: Count };
  readonly logger: Log;
}

/**
 * Answers participants that ask for the decision about a branch in doubt (the inquiry of R*; Mohan, Lindsay and
 * Obermarck, TODS 1986, section 3). If the log has no decision, the transaction is aborted (presumed abort).
 *
 * Unlike in R*, this abort is logged before the reply. The begin record may have been lost because it is not forced to
 * disk, so the caller may request the same transaction again. The logged abort keeps that request from committing.
 */
export class InDoubt {
  private readonly deciding = new Map<string, Promise<Decision | undefined>>();
  private readonly decided = new RecentTransactions<Decision>(maxRemembered);
  private hasRecovered = false;

  constructor(private readonly parts: InDoubtParts) {}

  /**
   * Enables the answers to inquiries. Call this only after the open transactions of earlier terms have been recovered,
   * because from then on an undecided transaction that is not open is presumed to be aborted.
   */
  begin(): void {
    this.hasRecovered = true;
  }

  /** True if a decision for this transaction is cached, or is being read from or written to the log. */
  knows(gid: string): boolean {
    return this.decided.get(gid) !== undefined || this.deciding.has(gid);
  }

  /** True if a decision for this transaction may have been evicted from the cache, so that only the log has it. */
  mayHaveForgotten(gid: string): boolean {
    return this.decided.mayHaveForgotten(gid);
  }

  /**
   * Aborts a transaction instead of starting it. The transaction must be neither open nor in the log. The abort is
   * logged before this returns: the caller relies on the refusal, so no other request, in any term, may run the
   * transaction.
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

  /** Waits until a pending read or write of this transaction's decision has finished. */
  async settled(gid: string): Promise<void> {
    await this.deciding.get(gid);
  }

  async answer(inquiry: BranchInquiry): Promise<void> {
    const { gid, branch } = inquiry;
    // Do not answer for a transaction that is open or may still be recovered, because its protocol will send the
    // decision. A presumed abort could contradict a commit that the other branches receive.
    if (!this.hasRecovered || this.parts.isOpen(gid)) return;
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
      // Logging the error is enough, because the participant repeats its inquiry.
      this.parts.logger.warn({ err: error, gid }, 'cannot respond to a branch in doubt');
    }
  }

  /**
   * Handles a 3PC branch that has decided by timeout, when its transaction is no longer open. If the branch's outcome
   * contradicts the logged decision, the transaction is logged as diverged.
   */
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

  /** Retries the read until it succeeds, because the participant reports its decision only once. */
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
        await sleep(clock, readAgainMs);
      }
    }
  }

  private async decide(inquiry: BranchInquiry): Promise<Decision | undefined> {
    const { gid } = inquiry;
    const remembered = this.decided.get(gid);
    if (remembered !== undefined) return remembered;
    return this.deciding.getOrInsertComputed(gid, () =>
      this.lookUpOrAbort(gid).finally(() => this.deciding.delete(gid)),
    );
  }

  private async lookUpOrAbort(gid: string): Promise<Decision | undefined> {
    const { log, isOpen } = this.parts;
    const found = await log.read(gid);
    // If a request has started the transaction again during the read, its protocol will send the decision.
    if (isOpen(gid)) return undefined;
    const outcome = found === undefined ? undefined : decisionOf(found.records);
    // Only the begin record names the protocol. That record may be missing if the coordinator of an earlier term found
    // no record of the transaction, and logged a presumed abort.
    const hasBegin = found?.records.some(({ kind }) => kind === 'begin') === true;
    const protocol = hasBegin ? found.transaction.protocol : undefined;
    // Presume an abort only if the transaction's protocol uses that rule. Under other protocols, send no answer.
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

/**
 * Returns the decision in these records, or undefined if there is none. A pre-commit without an abort counts as a
 * commit.
 */
export function decisionOf(records: readonly LogRecord[]): Outcome | undefined {
  const aborted = records.find((record) => record.kind === 'abort');
  if (aborted !== undefined) return { outcome: 'aborted', code: aborted.code };
  return records.some(({ kind }) => kind === 'commit' || kind === 'pre-commit')
    ? { outcome: 'committed' }
    : undefined;
}

/** Returns the phase that tells a waiting branch the decision, or undefined if the protocol's branches never wait. */
function phaseOf({ outcome, protocol }: Decision, asked: Phase | undefined): Phase | undefined {
  const { voting } = protocol === undefined ? presumedProtocol(asked) : commitProtocols[protocol];
  return outcome.outcome === 'committed' ? voting?.commit : voting?.abort;
}

/** Infers the protocol of a transaction without a begin record from the phase in which its branch has voted. */
function presumedProtocol(vote: Phase | undefined): CommitProtocol<unknown> {
  const fits = ({ presumesAbort, voting }: CommitProtocol<unknown>): boolean =>
    presumesAbort && voting?.vote === vote;
  return Object.values(commitProtocols).find(fits) ?? commitProtocols['2pc'];
}
