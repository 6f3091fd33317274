import {
  BranchReply_Result as Result,
  BranchRequest,
  Phase as WirePhase,
  type BranchReply,
} from '#generated/tristate/participant/v1/participant.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import { messageCopies } from '#service-kit/faults/message-copies.js';
import { toWire } from '#transactions/branches/formats.js';
import {
  isRepairPhase,
  toParticipantPhase,
  toPhase,
  wirePhase,
  type ParticipantPhase,
} from '#transactions/participant/branch-message.js';
import {
  describe,
  type BranchEvent,
  type BranchMessage,
  type BranchSender,
  type Transaction,
} from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { BranchInbox } from '#services/coordinator/adapters/participant-channels.js';
import type { Term } from '#services/coordinator/domain/active-coordinator.js';
import type { RepairPhase, RepairSender } from '#services/coordinator/domain/repair.js';
import type { ProcessLife } from '../kernel/process-life.js';

/** Sends a request to a participant. Its responses arrive at the channels while they are open. */
export type SendToParticipant = (from: BranchChannels, request: BranchRequest) => void;

/** A message of a protocol, or of a repair. A decision needs no action. */
type AnyMessage = Omit<BranchMessage, 'action' | 'phase'> & {
  readonly action: BranchMessage['action'] | undefined;
  readonly phase: ParticipantPhase;
};

interface ChannelsParts {
  readonly life: ProcessLife;
  readonly term: number;
  readonly inbox: BranchInbox;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly send: SendToParticipant;
}

/**
 * The streams of a coordinator to all participants during one term, like
 * services/coordinator/adapters/participant-channels.ts.
 */
export class BranchChannels implements BranchSender, RepairSender {
  private isClosed = false;

  constructor(private readonly parts: ChannelsParts) {}

  /** False after the end of the term, and after a crash. */
  get isOpen(): boolean {
    return !this.isClosed && !this.parts.life.isOver;
  }

  get life(): ProcessLife {
    return this.parts.life;
  }

  ready: Term['channels']['ready'] = () => Promise.resolve();

  whyUndeliverable: Term['channels']['whyUndeliverable'] = () => undefined;

  checkPayload: Term['channels']['checkPayload'] = () => Promise.resolve([]);

  close(): void {
    this.isClosed = true;
  }

  send(message: BranchMessage): Promise<void> | undefined {
    const hit = this.parts.failpoints.hit(`coordinator.${message.phase}.before-send`, message);
    if (hit === undefined) return this.write(message, 1);
    return messageCopies(hit).then((copies) => this.write(message, copies));
  }

  sendRepair(
    { gid, branches, correlationId }: Transaction,
    branch: number,
    phase: RepairPhase,
    code: string,
  ): void {
    const action = branches[branch];
    if (action !== undefined) this.write({ gid, branch, phase, attempt: 2, code, action, correlationId }, 1);
  }

  askToWait(): void {
    const { life, term, send } = this.parts;
    life.act(() => send(this, BranchRequest.create({ phase: WirePhase.WAIT, term })));
  }

  receive(reply: BranchReply): void {
    if (!this.isOpen) return;
    const { inbox, failpoints, trace } = this.parts;
    const { gid, branch, result, code, sender: from, sentAtUs } = reply;
    const phase = toParticipantPhase(reply.phase);
    if (result === Result.INVALID) return inbox.rejected(gid, branch, phase, code);
    if (result === Result.IN_DOUBT || result === Result.DECIDED_ALONE) return this.receiveUnasked(reply);
    if (isRepairPhase(phase))
      return inbox.repairAnswered(gid, branch, phase, result === Result.DONE ? 'done' : 'refused');
    if (phase === undefined) return;
    const event: BranchEvent =
      result === Result.DONE ? { type: 'done', branch, phase } : { type: 'refused', branch, phase, code };
    trace.received(gid, gid, { message: describe(event), branch, from, sentAtUs });
    const hit = failpoints.hit(`coordinator.${phase}.after-receive`, { gid, correlationId: gid });
    if (hit === undefined) return inbox.receive(gid, event);
    void messageCopies(hit).then((copies) => {
      for (let copy = 0; copy < copies && this.isOpen; copy += 1) inbox.receive(gid, event);
    });
  }

  private receiveUnasked({ gid, branch, phase, result, code, sender: from }: BranchReply): void {
    const { inbox } = this.parts;
    const inquiry = {
      gid,
      branch,
      phase: toPhase(phase),
      from,
      sendDecision: (decision: BranchMessage['phase'], why: string): void => {
        const answer = {
          gid,
          branch,
          phase: decision,
          attempt: 2,
          code: why,
          action: undefined,
          correlationId: gid,
        };
        this.write(answer, 1);
      },
    };
    if (result === Result.IN_DOUBT) inbox.inDoubt(inquiry);
    else if (code !== 'committed' && code !== 'aborted') return;
    else if (inbox.correlationOf(gid) === undefined) inbox.decidedAlone(inquiry, code);
    else inbox.receive(gid, { type: 'decided-alone', branch, outcome: code });
  }

  private write(message: AnyMessage, copies: number): undefined {
    const { life, term, trace, send } = this.parts;
    const { gid, branch, phase, attempt, code, action, correlationId } = message;
    const to = `participant ${branch}`;
    const sentAtUs = trace.record(gid, correlationId, { kind: 'sent', message: phase, branch, attempt, to });
    const { process: sender } = trace;
    const request: BranchRequest = {
      gid,
      branch,
      phase: wirePhase[phase],
      action: action === undefined ? undefined : toWire(action),
      attempt,
      code,
      correlationId,
      term,
      sender,
      sentAtUs,
    };
    for (let copy = 0; copy < copies; copy += 1)
      life.act(() => {
        if (this.isOpen) send(this, request);
      });
  }
}
