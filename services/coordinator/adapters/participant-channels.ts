import {
  BranchReply_Result as Result,
  BranchRequest,
  ParticipantService,
  Phase as WirePhase,
  type BranchReply,
} from '#generated/tristate/participant/v1/participant.js';
import type { FieldError } from '#contract/errors/problem.js';
import { confirmOrderAction, debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import { messageCopies } from '#service-kit/faults/message-copies.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { ServiceChannels } from '#service-kit/grpc/balancing/service-channels.js';
import { inBatches } from '#service-kit/grpc/batches.js';
import { StreamChannel } from '#service-kit/grpc/stream-channel.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import {
  describe,
  type BranchEvent,
  type BranchMessage,
  type BranchSender,
  type Transaction,
} from '#transactions/runtime/transaction-runtime.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { Branch } from '#transactions/branches/branch.js';
import { toWire } from '#transactions/branches/formats.js';
import {
  isRepairPhase,
  toParticipantPhase,
  toPhase,
  wirePhase,
  type ParticipantPhase,
  type RepairPhase,
} from '#transactions/participant/branch-message.js';
import type { Undeliverable } from '../domain/active-coordinator.js';
import type { BranchPositions } from '../domain/branch-positions.js';
import type { BranchInquiry } from '../domain/in-doubt.js';
import { tracer } from '#service-kit/spans/tracer.js';

/** Receiver of the participants' responses. */
export interface BranchInbox {
  receive(gid: string, answer: BranchEvent): void;
  /**
   * Returns the correlation id of the request that began a transaction, or undefined if the transaction is not open.
   */
  correlationOf(gid: string): string | undefined;
  /**
   * A participant has rejected a message. If `code` is `old-term`, `knownTerm` may give the highest term that the
   * participant knows.
   */
  rejected(
    gid: string,
    branch: number,
    phase: ParticipantPhase | undefined,
    code: string,
    knownTerm?: number,
  ): void;
  /** A participant has responded to a message from `sendRepair`. */
  repairAnswered(gid: string, branch: number, phase: RepairPhase, result: 'done' | 'refused'): void;
  /** A participant asks for the decision about a branch that has been in doubt for too long. */
  inDoubt(inquiry: BranchInquiry): void;
  /** A 3PC participant reports that it has decided a branch by timeout, and the transaction is no longer open here. */
  decidedAlone(inquiry: BranchInquiry, outcome: 'committed' | 'aborted'): void;
}

type Channel = StreamChannel<BranchRequest, BranchReply>;

interface ChannelsParts {
  readonly clients: ServiceClients;
  readonly services: readonly string[];
  readonly inbox: BranchInbox;
  readonly positions?: BranchPositions | undefined;
  /** Term of the sending coordinator. */
  readonly term: number;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/**
 * Every instance of the shop's own participants has its action of an order. So an order need not wait for an
 * announcement, and is accepted while a participant is down.
 */
function isOfOrder({ participant, action }: Branch): boolean {
  return orderActions.some((one) => one.participant === participant && one.name === action);
}

const orderActions = [reserveStockAction, debitAccountAction, confirmOrderAction];

/** How long `ready` waits for the streams. It is short, so that participants that are down do not delay a takeover. */
const readyWithinMs = 250;

/** The caller's deadline may end the check of a payload earlier. */
const checkWithinMs = 1_000;

/**
 * The coordinator's streams to the participants, one stream for each instance. The load-balancing strategy picks a
 * stream for each message. A message is lost if no stream is open or if its stream breaks; the commit protocols retry
 * lost messages.
 */
export class ParticipantChannels implements BranchSender {
  private readonly ofService = new Map<string, ServiceChannels<Channel>>();
  /**
   * The actions that each instance announced when its stream last opened. They are remembered while the instance is
   * down.
   */
  private readonly actions = new WeakMap<Channel, readonly string[]>();
  private readonly waiting = new Set<() => void>();

  constructor(private readonly parts: ChannelsParts) {
    const { clients, metrics } = parts;
    const { callees, self } = clients;
    for (const service of parts.services) {
      const connect = (address: string): Channel => this.connect(address, service);
      this.ofService.set(service, new ServiceChannels({ service, callees, self, connect, metrics }));
    }
  }

  whyUndeliverable(branch: Branch): Undeliverable | undefined {
    const { participant, action } = branch;
    const channels = this.ofService.get(participant);
    if (channels === undefined)
      return { code: 'unknown-participant', detail: `${participant} is not declared as a participant` };
    if (isOfOrder(branch)) return undefined;
    const known = channels.all.flatMap((channel) => this.actions.get(channel) ?? []);
    if (known.includes(action)) return undefined;
    if (known.length === 0)
      return { code: 'unavailable', detail: `no instance of ${participant} has announced its actions` };
    const detail = `${participant} has no action ${action}, only ${[...new Set(known)].join(', ')}`;
    return { code: 'unknown-action', detail };
  }

  /** Returns the errors that the participant's schema finds in a payload, or undefined if no instance responds. */
  async checkPayload(branch: Branch): Promise<readonly FieldError[] | undefined> {
    if (this.whyUndeliverable(branch) !== undefined) return undefined;
    const result = await this.parts.clients.ask(
      branch.participant,
      ParticipantService.checkPayload,
      toWire(branch),
      Date.now() + checkWithinMs,
      { idempotent: true, key: branch.routingKey, firstTryShare: 0.5 },
    );
    return result.outcome === 'success' ? result.reply.errors : undefined;
  }

  send(message: BranchMessage): Promise<void> | undefined {
    const hit = this.parts.failpoints.hit(`coordinator.${message.phase}.before-send`, message);
    if (hit === undefined) return this.write(message, 1);
    return messageCopies(hit).then((copies) => this.write(message, copies));
  }

  /** Sends a `redo` or `undo` message to a stable instance. A canary may have the bug that caused the damage. */
  sendRepair(
    { gid, branches, correlationId }: Transaction,
    branch: number,
    phase: RepairPhase,
    code: string,
  ): void {
    const action = branches[branch];
    if (action === undefined) return;
    const able = (this.ofService.get(action.participant)?.stable ?? []).filter(
      (one) => one.isOpen && this.actions.get(one)?.includes(action.action) === true,
    );
    const channel = able[Math.floor(Math.random() * able.length)];
    const message = { gid, branch, phase, attempt: 2, code, correlationId };
    channel?.write({ ...this.request(message, action, channel), checksBooks: true });
  }

  /**
   * Tells every participant instance that a log write is stalled, so that 3PC branches do not decide by timeout yet.
   */
  askToWait(): void {
    const { term, trace } = this.parts;
    const request = BranchRequest.create({ phase: WirePhase.WAIT, term, sender: trace.process });
    for (const { all } of this.ofService.values())
      for (const channel of all) if (channel.isOpen) channel.write(request);
  }

  /**
   * Resolves when all streams are open and every participant has announced its actions, or after `readyWithinMs`. A
   * message sent before that could be lost, and would be retried only a second later.
   */
  ready(): Promise<void> {
    if (this.allOpen()) return Promise.resolve();
    return new Promise((resolve) => {
      this.waiting.add(resolve);
      setTimeout(resolve, readyWithinMs).unref();
    });
  }

  private opened(): void {
    if (!this.allOpen()) return;
    for (const resolve of this.waiting) resolve();
    this.waiting.clear();
  }

  private allOpen(): boolean {
    return [...this.ofService.values()].every(
      ({ all }) => all.some((channel) => this.actions.has(channel)) && all.every(({ isOpen }) => isOpen),
    );
  }

  close(): void {
    for (const channels of this.ofService.values()) channels.close();
  }

  private write(message: BranchMessage, copies: number): undefined {
    const { action, gid } = message;
    if (copies === 0) return;
    const channel = this.choose(action, gid);
    const request = this.request(message, action, channel);
    if (channel === undefined) return;
    this.ofService.get(action.participant)?.noteSent(channel, messageId(request));
    for (let copy = 0; copy < copies; copy += 1) channel.write(request);
  }

  /**
   * Picks an instance that supports the branch's action. During a rolling upgrade, only some instances have a new
   * action. If no instance has the action any more, this returns undefined and the message is dropped. The transaction
   * then stays open, because no other code can compensate the branch.
   */
  private choose(branch: Branch, gid: string): Channel | undefined {
    const { participant, action, routingKey } = branch;
    const channels = this.ofService.get(participant);
    const chosen = channels?.choose(routingKey === '' ? gid : routingKey);
    if (channels !== undefined && isOfOrder(branch)) return chosen;
    const isAble = (one: Channel | undefined): boolean =>
      one?.isOpen === true && this.actions.get(one)?.includes(action) === true;
    const able = isAble(chosen) ? chosen : channels?.all.find(isAble);
    const obstacle = able === undefined ? this.whyUndeliverable(branch) : undefined;
    if (obstacle !== undefined && obstacle.code !== 'unavailable')
      this.parts.logger.error({ gid, code: obstacle.code }, `an open transaction waits: ${obstacle.detail}`);
    return able;
  }

  private request(
    message: Omit<BranchMessage, 'action' | 'phase'> & { readonly phase: ParticipantPhase },
    action: Branch | undefined,
    channel: Channel | undefined,
  ): BranchRequest {
    const { gid, branch, phase, attempt, code, correlationId } = message;
    const { trace, term } = this.parts;
    const to = channel?.peer ?? action?.participant ?? '';
    const sentAtUs = trace.record(gid, correlationId, { kind: 'sent', message: phase, branch, attempt, to });
    return {
      gid,
      branch,
      phase: wirePhase[phase],
      action: action === undefined ? undefined : toWire(action),
      attempt,
      code,
      correlationId,
      term,
      sender: trace.process,
      sentAtUs,
      ...tracer?.transactions.startMessage(message, to),
    };
  }

  private connect(address: string, service: string): Channel {
    const { clients, logger } = this.parts;
    const source = clients.streamsTo(address, ParticipantService.exchange);
    const channel: Channel = new StreamChannel(
      {
        ...source,
        open: () => inBatches(source.open()),
        opened: () => this.opened(),
        receive: (reply) => {
          if (reply.actions.length > 0) return this.announced(channel, reply.actions);
          const outcome = reply.result === Result.DONE ? 'success' : 'failure';
          this.ofService.get(service)?.noteAnswered(messageId(reply), outcome);
          this.receiveReply(channel, reply);
        },
      },
      logger,
    );
    return channel;
  }

  private announced(channel: Channel, actions: readonly string[]): void {
    this.actions.set(channel, actions);
    this.opened();
  }

  private receiveReply(channel: Channel, reply: BranchReply): void {
    const { gid, branch, sender, sentAtUs } = reply;
    if (reply.result === Result.INVALID) return this.rejected(reply);
    if (reply.result === Result.IN_DOUBT || reply.result === Result.DECIDED_ALONE)
      return this.receiveUnaskedReply(channel, reply);
    const phase = toParticipantPhase(reply.phase);
    if (isRepairPhase(phase)) return this.receiveRepairReply(phase, reply);
    const answer = toEvent(reply);
    if (phase === undefined || answer === undefined) return;
    const { inbox, positions, failpoints, trace } = this.parts;
    if (reply.position !== undefined) positions?.note(gid, branch, reply.position);
    const correlationId = inbox.correlationOf(gid) ?? gid;
    trace.received(gid, correlationId, { message: describe(answer), branch, from: sender, sentAtUs });
    const hit = failpoints.hit(`coordinator.${phase}.after-receive`, { gid, correlationId });
    if (hit === undefined) inbox.receive(gid, answer);
    else {
      void messageCopies(hit).then((copies) => {
        for (let copy = 0; copy < copies; copy += 1) inbox.receive(gid, answer);
      });
    }
  }

  private receiveRepairReply(
    phase: RepairPhase,
    { gid, branch, result, code, sender: from, sentAtUs }: BranchReply,
  ): void {
    const { inbox, trace } = this.parts;
    const said = result === Result.DONE ? 'done' : `refused ${code}`;
    trace.received(gid, inbox.correlationOf(gid) ?? gid, {
      message: `${phase}: ${said}`,
      branch,
      from,
      sentAtUs,
    });
    inbox.repairAnswered(gid, branch, phase, result === Result.DONE ? 'done' : 'refused');
  }

  /**
   * Handles a message that a participant sends on its own initiative: an inquiry about a branch in doubt, or the report
   * of a decision by timeout. These messages have no failpoints. A lost inquiry is repeated, and a decision by timeout
   * is reported again in the reply to the coordinator's next message.
   */
  private receiveUnaskedReply(channel: Channel, reply: BranchReply): void {
    const { gid, branch, result, code, sender: from, sentAtUs } = reply;
    const { inbox, trace } = this.parts;
    const phase = toPhase(reply.phase);
    const correlationId = inbox.correlationOf(gid) ?? gid;
    const isInDoubt = result === Result.IN_DOUBT;
    const message = isInDoubt ? `${phase ?? 'branch'}: in doubt` : `decided alone: ${code}`;
    trace.received(gid, correlationId, { message, branch, from, sentAtUs });
    const inquiry: BranchInquiry = {
      gid,
      branch,
      phase,
      from,
      sendDecision: (decision, why) => {
        const answer = { gid, branch, phase: decision, attempt: 2, code: why, correlationId };
        channel.write(this.request(answer, undefined, channel));
      },
    };
    if (isInDoubt) inbox.inDoubt(inquiry);
    else if (code !== 'committed' && code !== 'aborted') return;
    else if (inbox.correlationOf(gid) === undefined) inbox.decidedAlone(inquiry, code);
    else inbox.receive(gid, { type: 'decided-alone', branch, outcome: code });
  }

  private rejected({ gid, branch, phase, code, sender: from, sentAtUs, knownTerm }: BranchReply): void {
    const { inbox, trace, metrics, logger } = this.parts;
    const message = `${toParticipantPhase(phase) ?? 'unknown'}: invalid ${code}`;
    trace.received(gid, inbox.correlationOf(gid) ?? gid, { message, branch, from, sentAtUs });
    metrics.rejected.inc({ code });
    logger.warn({ gid, branch, from, code }, 'a participant rejected a message as invalid');
    inbox.rejected(gid, branch, toParticipantPhase(phase), code, knownTerm);
  }
}

/** Returns a key that is the same for a request and its reply, so that the load balancer can match them. */
function messageId({ gid, branch, phase }: BranchRequest | BranchReply): string {
  return `${gid}/${branch}/${phase}`;
}

function toEvent({ branch, phase: wire, result, code }: BranchReply): BranchEvent | undefined {
  const phase = toPhase(wire);
  if (phase === undefined) return undefined;
  switch (result) {
    case Result.DONE:
      return { type: 'done', branch, phase };
    case Result.REFUSED:
      return { type: 'refused', branch, phase, code };
    default:
      return undefined;
  }
}
