import type { ServiceName } from '#contract/service-names.js';
import { noteReportedPosition } from '#database/consistency/reported-position.js';
import { currentReading, currentScope } from '#service-kit/logging/correlation.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { BranchKey } from '#transactions/participant/branch-handler.js';
import { replyText, type BranchPhase, type BranchReply } from '#transactions/participant/branch-resource.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { BranchCalls, BranchOutcome } from '../../domain/branch-calls.js';

/** A request to one branch in another service. */
export interface BranchMessage {
  readonly service: ServiceName;
  readonly key: BranchKey;
  readonly phase: BranchPhase;
  readonly action: Branch;
  /** Cause of a cancellation. */
  readonly code: string;
  /** Sending process, and its hybrid logical time. */
  readonly sender: string;
  readonly sentAtUs: number;
}

export type SendResult =
  | { readonly outcome: 'success'; readonly reply: BranchReply }
  /** The request did not begin, and has no effect. */
  | { readonly outcome: 'failure' }
  | { readonly outcome: 'timeout' };

/** Sends a request over one of the transports. @param deadlineAtMs epoch milliseconds */
export type SendBranch = (message: BranchMessage, deadlineAtMs: number) => Promise<SendResult>;

/** Branches in other services. The order's own branch is in this process. */
export class RemoteBranchCalls implements BranchCalls {
  constructor(
    private readonly send: SendBranch,
    private readonly own: BranchCalls,
    private readonly trace: Trace,
  ) {}

  apply(key: BranchKey, action: Branch, deadlineAtMs: number): Promise<BranchOutcome> {
    const service = action.participant;
    if (service === 'order') return this.own.apply(key, action, deadlineAtMs);
    return this.call({ service, key, phase: 'apply', action, code: '' }, deadlineAtMs);
  }

  cancel(key: BranchKey, action: Branch, code: string, deadlineAtMs: number): Promise<BranchOutcome> {
    const service = action.participant;
    if (service === 'order') return this.own.cancel(key, action, code, deadlineAtMs);
    return this.call({ service, key, phase: 'cancel', action, code }, deadlineAtMs);
  }

  private async call(
    request: Omit<BranchMessage, 'sender' | 'sentAtUs'>,
    deadlineAtMs: number,
  ): Promise<BranchOutcome> {
    const { service, key, phase } = request;
    const { gid, branch } = key;
    const { trace } = this;
    const correlationId = currentScope()?.correlationId ?? '';
    const sentAtUs = trace.record(gid, correlationId, { kind: 'sent', message: phase, branch, to: service });
    const result = await this.send({ ...request, sender: trace.process, sentAtUs }, deadlineAtMs);
    if (result.outcome === 'success') {
      const { answer, sender, sentAtUs: repliedAtUs, position } = result.reply;
      noteReportedPosition(currentReading(), position);
      const message = replyText(phase, answer);
      trace.received(gid, correlationId, { message, branch, from: sender, sentAtUs: repliedAtUs });
      return answer;
    }
    const { outcome } = result;
    trace.record(gid, correlationId, {
      kind: 'no-response',
      message: phase,
      branch,
      from: service,
      outcome,
    });
    return { outcome: outcome === 'failure' ? 'not-begun' : 'unknown' };
  }
}
