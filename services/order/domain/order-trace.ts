import type { Branch } from '#transactions/branches/branch.js';
import type { BranchKey } from '#transactions/participant/branch-handler.js';
import { currentScope } from '#service-kit/logging/correlation.js';
import { stateAfter, type BranchPhase } from '#transactions/participant/branch-resource.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { What } from '#protocols/trace/protocol-event.js';
import type { BranchOutcome } from './branch-calls.js';
import type { ExecutionResult } from './order-execution.js';

/** Records the events of orders without a coordinator. */
export class OrderTrace {
  constructor(private readonly trace: Trace) {}

  began(gid: string, protocol: 'local' | 'best-effort'): void {
    this.recordEvent(gid, { kind: 'began', protocol });
  }

  branchEnded({ gid, branch }: BranchKey, action: Branch, phase: BranchPhase, result: BranchOutcome): void {
    const service = action.participant;
    if (result.outcome === 'unknown' || result.outcome === 'not-begun')
      this.recordEvent(gid, {
        kind: 'no-response',
        message: phase,
        branch,
        from: service,
        outcome: result.outcome === 'unknown' ? 'timeout' : 'failure',
      });
    else this.recordEvent(gid, { kind: 'did', branch, state: stateAfter(phase, result), service });
  }

  /** A commit is flushed before it returns; a rollback is not. */
  localTransactionEnded(gid: string, record: 'commit' | 'abort'): void {
    this.recordEvent(gid, { kind: 'logged', record, forced: record === 'commit' });
  }

  /** An unknown outcome does not end the order. */
  ended(gid: string, result: ExecutionResult): void {
    if (result.outcome === 'committed') this.recordEvent(gid, { kind: 'ended', outcome: 'committed' });
    if (result.outcome === 'rejected')
      this.recordEvent(gid, { kind: 'ended', outcome: `aborted ${result.code}` });
  }

  private recordEvent(gid: string, what: What): void {
    this.trace.record(gid, currentScope()?.correlationId ?? '', what);
  }
}
