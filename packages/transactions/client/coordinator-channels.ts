import { setTimeout as sleep } from 'node:timers/promises';
import {
  CoordinatorService,
  ExecuteReply_Outcome as Outcome,
  type ExecuteReply,
  type ExecuteRequest,
} from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Branch, PayloadCheck } from '#generated/tristate/transaction/v1/transaction.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { inBatches } from '#service-kit/grpc/batches.js';
import { StreamChannel } from '#service-kit/grpc/stream-channel.js';
import { currentScope } from '#service-kit/logging/correlation.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { startTimer, type Metrics } from '#service-kit/metrics/metrics.js';
import type { CallOutcome } from '#service-kit/traffic/traffic.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { TraceHeaders } from '#service-kit/logging/span.js';
import { currentSpan, traceCall } from '#service-kit/spans/tracer.js';
import { protocolOfWire } from '../branches/formats.js';

/**
 * Outcome of a request to the coordinator. There is no failure: without a response, the outcome of the
 * transaction is unknown.
 */
export type ExecuteResult = { outcome: 'success'; reply: ExecuteReply } | { outcome: 'timeout' };

/** The request without its sender, time and correlation id, which are added here. */
export type Ask = Omit<ExecuteRequest, 'correlationId' | 'sender' | 'sentAtUs'>;

type Channel = StreamChannel<ExecuteRequest, ExecuteReply>;

interface Call {
  readonly ask: Ask;
  readonly correlationId: string;
  readonly traceHeaders: TraceHeaders | undefined;
  readonly resolve: (result: ExecuteResult) => void;
  readonly timer: NodeJS.Timeout;
  /** Undefined until a coordinator is available. */
  sentOn: Channel | undefined;
  sentBefore: boolean;
}

/** Maximum number of calls that wait for a coordinator. Others end at once. */
const maxUnsent = 1_024;

/** The pause before the check of a payload is repeated, as during a takeover. */
const checkAgainAfterMs = 250;

interface ChannelsParts {
  readonly clients: ServiceClients;
  /** Addresses of all coordinators. Only the active one accepts streams. */
  readonly addresses: readonly string[];
  readonly trace: Trace;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/**
 * A service's streams to the coordinators. Messages go to the coordinator that accepted its stream last,
 * since a replaced one may not know that yet. Open requests to the previous coordinator are repeated, so that
 * a transaction survives a takeover within its deadline. Several calls can wait for the same transaction, each
 * with its own deadline.
 */
export class CoordinatorChannels {
  private readonly channels: Channel[];
  private active: Channel | undefined;
  private readonly calls = new Map<string, Set<Call>>();
  private unsent = 0;

  constructor(private readonly parts: ChannelsParts) {
    this.channels = parts.addresses.map((address) => this.connect(address));
  }

  /** Requests a transaction, and waits for its outcome until `deadlineAtMs` (epoch milliseconds). */
  async execute(ask: Ask, deadlineAtMs: number): Promise<ExecuteResult> {
    const elapsed = startTimer();
    const result = await traceCall('grpc', 'Coordinator/Execute', () => this.call(ask, deadlineAtMs));
    this.parts.metrics.grpcClient.observe(
      { method: 'Coordinator/Execute', outcome: result.outcome },
      elapsed(),
    );
    return result;
  }

  /** Asks the active coordinator to have a payload validated. Undefined without a result by `deadlineAtMs`. */
  async checkPayload(branch: Branch, deadlineAtMs: number): Promise<PayloadCheck | undefined> {
    const { clients, addresses } = this.parts;
    for (;;) {
      const address = addresses.find((_, index) => this.channels[index] === this.active);
      if (address !== undefined) {
        const result = await clients.ask({ address }, CoordinatorService.checkPayload, branch, deadlineAtMs);
        if (result.outcome === 'success') return result.reply;
      }
      if (Date.now() + checkAgainAfterMs >= deadlineAtMs) return undefined;
      await sleep(checkAgainAfterMs);
    }
  }

  close(): void {
    for (const call of this.allCalls()) this.end(call, { outcome: 'timeout' });
    for (const channel of this.channels) channel.close();
  }

  private call(ask: Ask, deadlineAtMs: number): Promise<ExecuteResult> {
    if (this.active === undefined && this.unsent >= maxUnsent) return Promise.resolve({ outcome: 'timeout' });
    return new Promise((resolve) => {
      const leftMs = Math.max(0, deadlineAtMs - Date.now());
      const call: Call = {
        ask,
        correlationId: currentScope()?.correlationId ?? ask.gid,
        traceHeaders: currentSpan()?.headers(),
        resolve,
        timer: setTimeout(() => this.end(call, { outcome: 'timeout' }), leftMs),
        sentOn: undefined,
        sentBefore: false,
      };
      this.unsent += 1;
      const others = this.calls.get(ask.gid);
      if (others === undefined) this.calls.set(ask.gid, new Set([call]));
      else others.add(call);
      if (this.active !== undefined) this.send(call, this.active);
    });
  }

  private send(call: Call, channel: Channel): void {
    const { ask, correlationId, sentBefore } = call;
    const { trace } = this.parts;
    const sentAtUs = trace.record(ask.gid, correlationId, {
      kind: 'sent',
      message: 'execute',
      to: channel.peer,
    });
    const resumed = ask.resumed || sentBefore;
    if (call.sentOn === undefined) this.unsent -= 1;
    else this.count(call.sentOn, 'timeout');
    call.sentOn = channel;
    call.sentBefore = true;
    channel.write({ ...ask, resumed, correlationId, sender: trace.process, sentAtUs, ...call.traceHeaders });
  }

  private connect(address: string): Channel {
    const { clients, logger } = this.parts;
    const source = clients.streamsTo(address, CoordinatorService.execute);
    const channel: Channel = new StreamChannel(
      {
        ...source,
        open: () => inBatches(source.open()),
        opened: () => this.opened(channel),
        receive: (reply) => this.receiveReply(reply),
        lost: () => this.lost(channel),
      },
      logger,
    );
    return channel;
  }

  private opened(channel: Channel): void {
    this.active = channel;
    for (const call of this.allCalls()) {
      if (call.sentOn === undefined || isRepeatable(call)) this.send(call, channel);
    }
  }

  private lost(channel: Channel): void {
    if (this.active === channel) this.active = this.channels.find(({ isOpen }) => isOpen);
    for (const call of this.allCalls()) {
      if (call.sentOn !== channel) continue;
      if (!isRepeatable(call)) this.end(call, { outcome: 'timeout' });
      else if (this.active !== undefined) this.send(call, this.active);
      else if (this.unsent >= maxUnsent) this.end(call, { outcome: 'timeout' });
      else {
        this.count(channel, 'timeout');
        call.sentOn = undefined;
        this.unsent += 1;
      }
    }
  }

  private receiveReply(reply: ExecuteReply): void {
    const { gid, sender: from, sentAtUs, outcome, code } = reply;
    const [first] = this.calls.get(gid) ?? [];
    const text = `${Outcome[outcome].toLowerCase()} ${code}`.trim();
    const correlationId = first?.correlationId ?? gid;
    this.parts.trace.received(gid, correlationId, { message: `execute: ${text}`, from, sentAtUs });
    for (const call of this.calls.get(gid) ?? []) this.end(call, { outcome: 'success', reply });
  }

  private end(call: Call, result: ExecuteResult): void {
    clearTimeout(call.timer);
    if (call.sentOn === undefined) this.unsent -= 1;
    else this.count(call.sentOn, outcomeOf(result));
    const others = this.calls.get(call.ask.gid);
    others?.delete(call);
    if (others?.size === 0) this.calls.delete(call.ask.gid);
    call.resolve(result);
  }

  private count({ peer }: Channel, outcome: CallOutcome): void {
    this.parts.metrics.traffic.countMessage(peer, outcome);
  }

  private allCalls(): Call[] {
    return [...this.calls.values()].flatMap((calls) => [...calls]);
  }
}

function isRepeatable({ ask }: Call): boolean {
  return commitProtocols[protocolOfWire.get(ask.protocol) ?? 'none'].recovers;
}

function outcomeOf(result: ExecuteResult): CallOutcome {
  if (result.outcome === 'timeout') return 'timeout';
  return result.reply.outcome === Outcome.COMMITTED ? 'success' : 'failure';
}
