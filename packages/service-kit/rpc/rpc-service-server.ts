import { EventEmitter } from 'node:events';
import {
  Metadata,
  status as GrpcStatus,
  type handleUnaryCall,
  type ServerUnaryCall,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Address } from '#database/config.js';
import type { Sessions } from '#database/consistency/sessions.js';
import {
  isUnary,
  type Implementation,
  type IncomingCall,
  type ServiceDefinition as RpcDefinition,
} from '#rpc/definition.js';
import { Rejection } from '#rpc/outcome.js';
import { RpcServer } from '#rpc/rpc-server.js';
import type { ServedStream as RpcStream, StreamListener } from '#rpc/served-stream.js';
import type { Callers } from '../auth/callers.js';
import { isNoAnswer } from '../balancing/circuits.js';
import { scopeOfCall, startCalleeSpan } from '../calls/call-scope.js';
import { drainMs, type Drainable, type ServedStream, type ServiceServer } from '../calls/service-server.js';
import { callerKey, sessionKey } from '../grpc/scope-metadata.js';
import { runInScope } from '../logging/correlation.js';
import type { Logger } from '../logging/logger.js';
import { startTimer, type Metrics } from '../metrics/metrics.js';
import { parseScope } from './scope-text.js';

/** The records of a large shop exceed the RPC's default. gRPC has the same limit for replies. */
export const maxFrameBytes = 4 * 1024 * 1024;

/**
 * Unary calls that run at once. They are several for each database connection, so that the rest waits where it can
 * still be reported as not begun.
 */
const maxRunning = 32;

interface ServerParts {
  /** Name of this process, sent to its callers. */
  readonly name: string;
  readonly callers: Callers;
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** For calls that read on behalf of other requests. */
  readonly sessions?: Sessions;
}

type UnaryHandler = handleUnaryCall<unknown, unknown>;
type StreamHandler = (stream: ServedStream<unknown, unknown>) => void;

/** Serves the implementations of gRPC services over the RPC of this repository. */
export class RpcServiceServer implements ServiceServer {
  private readonly server: RpcServer;
  private readonly endpoints: Drainable[] = [];

  constructor(private readonly parts: ServerParts) {
    const { name, callers, logger } = parts;
    this.server = new RpcServer({
      name,
      callers,
      maxRunning,
      maxFrameBytes,
      reportError: (error) => logger.warn({ err: error }, 'a call or a connection of the RPC failed'),
    });
  }

  get processName(): string {
    return this.parts.name;
  }

  get logger(): Logger {
    return this.parts.logger;
  }

  add(
    definition: ServiceDefinition,
    implementation: UntypedServiceImplementation,
    endpoint?: Drainable,
  ): void {
    const methods = definition as unknown as RpcDefinition;
    const functions = Object.entries(methods).flatMap(([name, method]) => {
      const handler = implementation[name];
      if (handler === undefined) return [];
      const served = isUnary(method)
        ? (request: unknown, call: IncomingCall) =>
            this.answer(method.path, handler as UnaryHandler, request, call)
        : (stream: RpcStream) => accept(stream, handler as unknown as StreamHandler);
      return [[name, served] as const];
    });
    this.server.add(methods, Object.fromEntries(functions) as unknown as Implementation<RpcDefinition>);
    if (endpoint !== undefined) this.endpoints.push(endpoint);
  }

  async listen({ host, port }: Address): Promise<void> {
    await this.server.listen(host, port);
  }

  async close(): Promise<void> {
    for (const endpoint of this.endpoints) endpoint.drain();
    let cut: NodeJS.Timeout | undefined;
    const late = new Promise<void>((resolve) => {
      cut = setTimeout(() => {
        this.parts.logger.warn('Calls of the RPC did not end in time');
        resolve();
      }, drainMs);
    });
    await Promise.race([this.server.close(), late]);
    clearTimeout(cut);
  }

  private answer(path: string, handle: UnaryHandler, request: unknown, call: IncomingCall): Promise<unknown> {
    const elapsed = startTimer();
    const received = parseScope(call.scope);
    const span = startCalleeSpan('rpc', path, received);
    const scope = scopeOfCall(received, Date.now() + call.remainingMs, this.parts.sessions, span);
    const { rpcServer } = this.parts.metrics;
    return runInScope(scope, async () => {
      try {
        const reply = await callHandler(handle, request, call);
        rpcServer.observe({ method: path, outcome: 'success' }, elapsed());
        span?.end('success');
        return reply;
      } catch (error) {
        const outcome = error instanceof Rejection ? 'failure' : 'timeout';
        rpcServer.observe({ method: path, outcome }, elapsed());
        span?.end(outcome);
        throw error;
      }
    });
  }
}

/** Calls a handler of grpc-js. @throws Rejection if it did nothing */
function callHandler(handle: UnaryHandler, request: unknown, call: IncomingCall): Promise<unknown> {
  return new Promise((resolve, reject) => {
    handle({ request } as ServerUnaryCall<unknown, unknown>, (error, reply, trailers) => {
      const [session] = trailers?.get(sessionKey) ?? [];
      if (session !== undefined) call.replyScope = session.toString();
      if (error === null) return resolve(reply);
      const { code = GrpcStatus.UNKNOWN, details = '' } = error;
      // The details of a rejection begin with its code.
      reject(isNoAnswer(code) ? new Error(details) : new Rejection(details.split(':')[0] ?? ''));
    });
  });
}

/** Gives a stream of the RPC to a handler, with the events of one of grpc-js. */
function accept(stream: RpcStream, handle: StreamHandler): StreamListener<unknown> {
  const events = new EventEmitter();
  // A handler ends a stream by this event, which tells the client to open another one.
  events.on('error', () => stream.end());
  const metadata = new Metadata();
  metadata.set(callerKey, stream.caller);
  handle({
    metadata,
    get writableLength() {
      return stream.unsent;
    },
    write: (reply: never) => {
      stream.write(reply);
      return true;
    },
    end: () => stream.end(),
    sendMetadata: () => stream.accept(),
    on: (event: string, listener: (...values: unknown[]) => void) => events.on(event, listener),
    emit: (event: string, ...values: unknown[]) => events.emit(event, ...values),
  } as unknown as ServedStream<unknown, unknown>);
  return {
    receive: (message) => events.emit('data', message),
    ended: () => {
      events.emit('end');
      events.emit('close');
    },
  };
}
