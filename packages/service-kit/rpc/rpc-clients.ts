import { EventEmitter } from 'node:events';
import { Metadata } from '@grpc/grpc-js';
import { RetryBudget } from '#protocols/balancing/retry-budget.js';
import type { StreamMethod, UnaryMethod } from '#rpc/method.js';
import type { Outcome } from '#rpc/outcome.js';
import { RpcClient } from '#rpc/rpc-client.js';
import { Balancer, type ChosenInstance } from '../balancing/balancer.js';
import type { Callees } from '../balancing/callees.js';
import { currentCallScope } from '../calls/call-scope.js';
import {
  nameOf,
  type Callee,
  type CallResult,
  type CallSettings,
  type OpenedStream,
  type ServiceClients,
  type ServiceStreams,
  type StreamSource,
} from '../calls/service-clients.js';
import { servedByKey } from '../grpc/stream-endpoint.js';
import { currentScope } from '../logging/correlation.js';
import { startTimer, type Metrics } from '../metrics/metrics.js';
import { formatScope } from './scope-text.js';
import { maxFrameBytes } from './rpc-service-server.js';
import { traceCall } from '../spans/tracer.js';

/** Reasons for which another instance, or the same one a moment later, may execute the call. */
const worthRetrying = new Set(['late', 'full', 'closing', 'unreachable', 'not-sent']);

/** These calls have reached no instance, so that a second attempt adds no load. */
const neverSent = new Set(['unreachable', 'not-sent']);
/** A paused process accepts connections, and never answers. After this time the call goes to another instance. */
const maxFirstWaitMs = 250;

type Attempt<Reply> = { readonly address: string; readonly ended: Outcome<Reply> };

export class RpcStreams implements ServiceStreams {
  constructor(
    private readonly serviceKey: string,
    readonly self: string,
  ) {}

  /** Each source has a connection of its own: a long message delays no other stream. */
  streamsTo<Request, Reply>(
    address: string,
    method: StreamMethod<Request, Reply>,
  ): StreamSource<Request, Reply> {
    const client = this.connect(address);
    return { address, client, open: () => openStream(client, method) };
  }

  protected connect(address: string): RpcClient {
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon).replace(/^\[|\]$/g, '');
    const port = Number(address.slice(colon + 1));
    return new RpcClient({ host, port, name: this.self, key: this.serviceKey, maxFrameBytes });
  }
}

/**
 * Calls the other services over the RPC of this repository. Its callees report calls that never began. Such a call
 * has no effect, so that it is retried even if it is not idempotent.
 */
export class RpcClients extends RpcStreams implements ServiceClients {
  private readonly budget = new RetryBudget();
  private readonly balancer: Balancer;
  private readonly clients = new Map<string, RpcClient>();

  constructor(
    serviceKey: string,
    private readonly metrics: Metrics,
    readonly callees: Callees,
    self: string,
  ) {
    super(serviceKey, self);
    this.balancer = new Balancer(callees, self, metrics);
  }

  ask<Request, Reply>(
    callee: Callee,
    method: UnaryMethod<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings?: CallSettings,
  ): Promise<CallResult<Reply>> {
    return traceCall('rpc', nameOf(method), () =>
      this.askWithRetry(callee, method, request, deadlineAtMs, settings),
    );
  }

  private async askWithRetry<Request, Reply>(
    callee: Callee,
    method: UnaryMethod<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings: CallSettings = {},
  ): Promise<CallResult<Reply>> {
    const elapsed = startTimer();
    const endsAtMs = Math.min(deadlineAtMs, currentScope()?.deadlineAtMs ?? deadlineAtMs);
    const { idempotent = false, key = '', firstTryShare = 1 } = settings;
    const nowMs = Date.now();
    this.budget.earn();
    const attempt = (untilMs: number, avoided?: string): Promise<Attempt<Reply>> =>
      this.attempt({ callee, key, avoided }, method, request, untilMs);
    const share = idempotent && !this.budget.isSpent ? firstTryShare : 1;
    const attempts = [await attempt(nowMs + (endsAtMs - nowMs) * share)];
    const [first] = attempts;
    if (first !== undefined && this.mayRetry(nameOf(method), first.ended, idempotent, endsAtMs))
      attempts.push(await attempt(endsAtMs, first.address));
    const result = resultOf(attempts.map(({ ended }) => ended));
    this.metrics.rpcClient.observe({ method: nameOf(method), outcome: result.outcome }, elapsed());
    return result;
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  private mayRetry(
    method: string,
    ended: Outcome<unknown>,
    isIdempotent: boolean,
    endsAtMs: number,
  ): boolean {
    if (ended.outcome === 'success' || Date.now() >= endsAtMs) return false;
    if (ended.outcome === 'timeout' ? !isIdempotent : !worthRetrying.has(ended.code)) return false;
    const isFree = ended.outcome === 'failure' && neverSent.has(ended.code);
    const granted = isFree || this.budget.spend();
    this.metrics.rpcRetries.inc({ method, budget: granted ? 'granted' : 'spent' });
    return granted;
  }

  private async attempt<Request, Reply>(
    { callee, key, avoided }: { callee: Callee; key: string; avoided: string | undefined },
    method: UnaryMethod<Request, Reply>,
    request: Request,
    endsAtMs: number,
  ): Promise<Attempt<Reply>> {
    const chosen = typeof callee === 'string' ? this.balancer.begin(callee, key, avoided) : fixed(callee);
    if (chosen === undefined)
      return { address: '', ended: { outcome: 'failure', code: 'unreachable', hasBegun: false } };
    const { address } = chosen;
    const client = this.clients.getOrInsertComputed(address, () => this.connect(address));
    const ended = await client.call(method, request, {
      remainingMs: endsAtMs - Date.now(),
      ...(avoided === undefined && { sendWithinMs: maxFirstWaitMs }),
      scope: formatScope(currentCallScope()),
    });
    chosen.end(hasAnswered(ended) ? 'answered' : 'silent');
    this.metrics.traffic.countCall(address, ended.outcome);
    if (ended.outcome === 'failure' && !ended.hasBegun)
      this.metrics.rpcNotBegun.inc({ method: nameOf(method), reason: ended.code });
    if (ended.outcome === 'success' && ended.scope !== undefined)
      currentScope()?.requestReads?.merge(ended.scope);
    return { address, ended };
  }
}

function fixed({ address }: { readonly address: string }): ChosenInstance {
  return { address, end: () => undefined };
}

/** A rejection is a response, also during an overload. */
function hasAnswered(ended: Outcome<unknown>): boolean {
  return ended.outcome === 'success' || (ended.outcome === 'failure' && !neverSent.has(ended.code));
}

/** A call has failed only if no attempt can have had an effect. */
function resultOf<Reply>(attempts: readonly Outcome<Reply>[]): CallResult<Reply> {
  const last = attempts.at(-1);
  if (last?.outcome === 'success') return { outcome: 'success', reply: last.reply };
  if (last?.outcome !== 'failure' || attempts.some(({ outcome }) => outcome === 'timeout'))
    return { outcome: 'timeout' };
  return { outcome: 'failure', code: last.code };
}

/** A stream of the RPC with the events of one of grpc-js. */
function openStream<Request, Reply>(
  client: RpcClient,
  method: StreamMethod<Request, Reply>,
): OpenedStream<Request, Reply> {
  const events = new EventEmitter();
  const stream = client.open(method, {
    opened: (callee) => {
      const headers = new Metadata();
      headers.set(servedByKey, callee);
      events.emit('metadata', headers);
    },
    receive: (reply) => events.emit('data', reply),
    closed: () => events.emit('end'),
  });
  return {
    get writableLength() {
      return stream.unsent;
    },
    write: (request: Request) => {
      stream.write(request);
      return true;
    },
    end: () => stream.end(),
    on: (event: string, listener: (...values: unknown[]) => void) => events.on(event, listener),
  } as unknown as OpenedStream<Request, Reply>;
}
