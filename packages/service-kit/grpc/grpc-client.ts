import {
  Client,
  credentials,
  type Metadata,
  status as GrpcStatus,
  type CallOptions,
  type ClientUnaryCall,
  type ServiceError,
} from '@grpc/grpc-js';
import { currentScope } from '../logging/correlation.js';
import { startTimer, type Metrics } from '../metrics/metrics.js';
import type { RequestReads } from '#database/consistency/request-reads.js';
import { RetryBudget } from '#protocols/balancing/retry-budget.js';
import type { ServiceName } from '#contract/service-names.js';
import type { UnaryMethod } from '#rpc/method.js';
import type { Callees } from '../balancing/callees.js';
import { reconnectOptions } from '../connections/reconnect-options.js';
import { withContext, type ChannelContext } from './balancing/channel-context.js';
import { Circuits, isNoAnswer } from '../balancing/circuits.js';
import { KnownCallees } from '../balancing/known-callees.js';
import {
  nameOf,
  type Callee,
  type CallResult,
  type CallSettings,
  type ServiceClients,
} from '../calls/service-clients.js';
import { registerPolicies } from './balancing/policy.js';
import { registerResolver, scheme } from './balancing/view-resolver.js';
import { GrpcStreams, type ClientConstructor } from './grpc-streams.js';
import { avoidedAddressKey, balancingKeyKey, sessionKey } from './scope-metadata.js';
import { currentSpan, traceCall } from '../spans/tracer.js';

/** With the error of grpc-js. */
export type GrpcResult<Reply> =
  | Exclude<CallResult<Reply>, { readonly outcome: 'failure' }>
  | { readonly outcome: 'failure'; readonly code: string; readonly error: ServiceError };

type Unary<Request, Reply> = (
  request: Request,
  metadata: Metadata,
  options: Partial<CallOptions>,
  callback: (error: ServiceError | null, reply: Reply) => void,
) => ClientUnaryCall;

registerResolver();
registerPolicies();

type Attempt<Reply> = { readonly reply: Reply } | { readonly error: ServiceError; readonly peer: string };

/** Creates the clients of the other services, and makes their calls. */
export class GrpcClients extends GrpcStreams implements ServiceClients {
  private readonly budget = new RetryBudget();
  /** Of `ask`, by service or address. */
  private readonly clients = new Map<string, Client>();
  private readonly context: ChannelContext;

  /**
   * @param callees the instances of the other services; none if all clients have fixed addresses
   * @param self the name of this process
   */
  constructor(
    serviceKey: string,
    private readonly metrics: Metrics,
    readonly callees: Callees = new KnownCallees(new Map(), 'round-robin'),
    readonly self = '',
  ) {
    super(serviceKey);
    this.context = { self, callees, circuits: new Circuits(metrics), metrics };
  }

  /** A client for all instances of a service. The current strategy chooses one for each call. */
  connectTo<C extends Client>(constructor: ClientConstructor<C>, service: ServiceName): C {
    if (this.context.callees.addresses(service).length === 0)
      throw new Error(`No address is configured for ${service}`);
    const options = withContext(reconnectOptions, this.context);
    return new constructor(`${scheme}:${service}`, credentials.createInsecure(), options);
  }

  ask<Request, Reply>(
    callee: Callee,
    method: UnaryMethod<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings?: CallSettings,
  ): Promise<CallResult<Reply>> {
    const client = this.clientOf(callee);
    const { path, requestSerialize, responseDeserialize } = method;
    const unary: Unary<Request, Reply> = (asked, metadata, options, callback) =>
      client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        asked,
        metadata,
        options,
        callback as (error: ServiceError | null, reply?: Reply) => void,
      );
    return this.call(nameOf(method), unary, request, deadlineAtMs, settings);
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  /**
   * Makes a unary call. Its deadline is `deadlineAtMs` (epoch milliseconds), or that of the current request
   * if it is earlier.
   *
   * @param name the method, as a label in the metrics
   */
  call<Request, Reply>(
    name: string,
    method: Unary<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings?: CallSettings,
  ): Promise<GrpcResult<Reply>> {
    return traceCall('grpc', name, () => this.callWithRetry(name, method, request, deadlineAtMs, settings));
  }

  private async callWithRetry<Request, Reply>(
    name: string,
    method: Unary<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings: CallSettings = {},
  ): Promise<GrpcResult<Reply>> {
    const elapsed = startTimer();
    const endsAtMs = Math.min(deadlineAtMs, currentScope()?.deadlineAtMs ?? deadlineAtMs);
    const { idempotent = false, key, firstTryShare = 1 } = settings;
    const metadata = this.metadata();
    // Only here: a stream outlives the request that opens it, so each of its messages has these headers.
    const { traceparent, tracestate } = currentSpan()?.headers() ?? {};
    if (traceparent) metadata.set('traceparent', traceparent);
    if (tracestate) metadata.set('tracestate', tracestate);
    // gRPC metadata allows only printable ASCII, but a key such as a sku can be any text. So escape other characters.
    if (key !== undefined)
      metadata.set(
        balancingKeyKey,
        key.replace(/[^ -~]/g, (unit) => `%${unit.charCodeAt(0)}`),
      );
    const now = Date.now();
    this.budget.earn();
    const mayBeRepeated = idempotent && !this.budget.isSpent;
    const firstEndsAtMs = mayBeRepeated ? now + (endsAtMs - now) * firstTryShare : endsAtMs;
    let attempt = await this.attempt(method, request, metadata, firstEndsAtMs);
    if (idempotent && 'error' in attempt && this.mayRetry(name, attempt.error, endsAtMs)) {
      metadata.set(avoidedAddressKey, attempt.peer);
      attempt = await this.attempt(method, request, metadata, endsAtMs);
    }
    const result = resultOf(attempt);
    this.metrics.grpcClient.observe({ method: name, outcome: result.outcome }, elapsed());
    return result;
  }

  private clientOf(callee: Callee): Client {
    return typeof callee === 'string'
      ? this.clients.getOrInsertComputed(callee, () => this.connectTo(Client, callee))
      : this.clients.getOrInsertComputed(callee.address, () => this.connect(Client, [callee.address]));
  }

  /** Only calls without a response are retried. Another instance would probably reject the call too. */
  private mayRetry(method: string, { code }: ServiceError, endsAtMs: number): boolean {
    if (!isNoAnswer(code) || Date.now() >= endsAtMs) return false;
    const granted = this.budget.spend();
    this.metrics.grpcRetries.inc({ method, budget: granted ? 'granted' : 'spent' });
    return granted;
  }

  private attempt<Request, Reply>(
    method: Unary<Request, Reply>,
    request: Request,
    metadata: Metadata,
    deadline: number,
  ): Promise<Attempt<Reply>> {
    return new Promise((resolve) => {
      const call = method(request, metadata, { deadline }, (error, reply) => {
        const peer = call.getPeer();
        const attempt = error === null ? { reply } : { error, peer };
        this.metrics.traffic.countCall(calleeOf(peer), resultOf(attempt).outcome);
        resolve(attempt);
      });
      const requestReads = currentScope()?.requestReads;
      // The status arrives in the same turn as the response, so it is read before the caller continues.
      if (requestReads !== undefined)
        call.on('status', ({ metadata }) => mergeSession(requestReads, metadata));
    });
  }
}

/** Without a connection, grpc-js names the target: `tristate:inventory` or `ipv4:127.0.0.1:9090`. */
function calleeOf(peer: string): string {
  return peer.replace(/^(tristate|ipv4|hosts):/, '');
}

function resultOf<Reply>(attempt: Attempt<Reply>): GrpcResult<Reply> {
  if ('reply' in attempt) return { outcome: 'success', reply: attempt.reply };
  const { error } = attempt;
  if (isUnknownOutcome(error)) return { outcome: 'timeout' };
  // The details of a rejection begin with its code.
  const [code = ''] = error.details.split(':');
  return { outcome: 'failure', code, error };
}

/** Adds the positions that the callee has read to the session of this request. */
function mergeSession(requestReads: RequestReads, trailers: Metadata): void {
  const [token] = trailers.get(sessionKey);
  if (token !== undefined) requestReads.merge(token.toString());
}

function isUnknownOutcome({ code }: ServiceError): boolean {
  return isNoAnswer(code) || code === GrpcStatus.CANCELLED;
}
