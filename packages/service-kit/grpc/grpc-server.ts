import {
  type Deadline,
  type Metadata,
  ResponderBuilder,
  Server,
  ServerCredentials,
  ServerInterceptingCall,
  ServerListenerBuilder,
  status as GrpcStatus,
  type ServerInterceptor,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { HealthService as HealthDefinition } from '#generated/grpc/health/v1/health.js';
import type { Callers } from '../auth/callers.js';
import { bearerToken } from '../auth/secrets.js';
import { isNoAnswer } from '../balancing/circuits.js';
import { scopeOfCall, startCalleeSpan } from '../calls/call-scope.js';
import { drainMs, type Drainable, type ServiceServer } from '../calls/service-server.js';
import type { Address } from '#database/config.js';
import type { Sessions } from '#database/consistency/sessions.js';
import { runInScope, type RequestScope } from '../logging/correlation.js';
import type { Logger } from '../logging/logger.js';
import type { SpanOutcome } from '../logging/span.js';
import { startTimer, type Metrics } from '../metrics/metrics.js';
import { HealthService } from './health-service.js';
import { addReflection, reflectionPaths } from './reflection.js';
import { callerKey, consistencyKey, correlationIdKey, sessionKey } from './scope-metadata.js';

/**
 * The gRPC server of a process: its services, the standard health and reflection services, and the permissions of callers.
 */
export class GrpcServer implements ServiceServer {
  private readonly server: Server;
  private readonly endpoints: Drainable[] = [];
  private readonly definitions: ServiceDefinition[] = [];
  private readonly health = new HealthService();

  /**
   * @param processName name of this process, sent to its callers
   * @param sessions for calls that read on behalf of other requests
   */
  constructor(
    readonly processName: string,
    callers: Callers,
    metrics: Metrics,
    readonly logger: Logger,
    sessions?: Sessions,
  ) {
    this.server = new Server({
      interceptors: [requestScope(metrics, sessions), onlyCallers(callers, metrics, logger)],
      'grpc.max_receive_message_length': 1024 * 1024,
    });
    this.add(HealthDefinition, this.health.implementation);
    addReflection(this.server, this.definitions);
  }

  /** @param endpoint ends the service's streams before the server closes */
  add(
    definition: ServiceDefinition,
    implementation: UntypedServiceImplementation,
    endpoint?: Drainable,
  ): void {
    this.server.addService(definition, implementation);
    this.definitions.push(definition);
    if (endpoint !== undefined) this.endpoints.push(endpoint);
  }

  async listen({ host, port }: Address): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.server.bindAsync(`${host}:${port}`, ServerCredentials.createInsecure(), (error) =>
        error === null ? resolve() : reject(error),
      );
    });
    this.health.setServing(true);
  }

  /** Rejects new calls, finishes those in flight, and cuts the rest after 5 s. */
  async close(): Promise<void> {
    this.health.setServing(false);
    for (const endpoint of this.endpoints) endpoint.drain();
    await new Promise<void>((resolve) => {
      const cut = setTimeout(() => {
        this.logger.warn('gRPC calls did not end in time and were cut');
        this.server.forceShutdown();
        resolve();
      }, drainMs);
      this.server.tryShutdown(() => {
        clearTimeout(cut);
        resolve();
      });
    });
  }
}

/** Sets the caller's correlation id and session for the call, and measures it. */
function requestScope(metrics: Metrics, sessions: Sessions | undefined): ServerInterceptor {
  return (method, call) => {
    const elapsed = startTimer();
    let scope: RequestScope | undefined;
    const inScope = (work: () => void): void => (scope === undefined ? work() : runInScope(scope, work));
    const responder = new ResponderBuilder()
      .withSendStatus((status, next) => {
        metrics.grpcServer.observe(
          { method: method.path, code: GrpcStatus[status.code] ?? 'UNKNOWN' },
          elapsed(),
        );
        scope?.span?.end(outcomeOf(status.code), { 'grpc.code': GrpcStatus[status.code] });
        next(status);
      })
      .build();
    const intercepting = new ServerInterceptingCall(call, {
      ...responder,
      start: (next) => {
        next(
          new ServerListenerBuilder()
            .withOnReceiveMetadata((metadata, nextMetadata) => {
              scope = scopeOf(method.path, metadata, sessions, call.getDeadline());
              runInScope(scope, () => nextMetadata(metadata));
            })
            // Each part of a call arrives as an event of its connection, without the context of the part
            // before.
            .withOnReceiveMessage((message, nextMessage) => inScope(() => nextMessage(message)))
            .withOnReceiveHalfClose((nextHalfClose) => inScope(nextHalfClose))
            .withOnCancel(() => scope?.span?.end('timeout'))
            .build(),
        );
      },
    });
    return intercepting;
  };
}

function outcomeOf(code: GrpcStatus): SpanOutcome {
  if (code === GrpcStatus.OK) return 'success';
  return isNoAnswer(code) || code === GrpcStatus.CANCELLED ? 'timeout' : 'failure';
}

function scopeOf(
  path: string,
  metadata: Metadata,
  sessions: Sessions | undefined,
  deadline: Deadline,
): RequestScope {
  const text = (key: string): string | undefined => metadata.get(key)[0]?.toString();
  const scope = {
    correlationId: text(correlationIdKey),
    consistency: text(consistencyKey),
    session: text(sessionKey),
    traceparent: text('traceparent'),
    tracestate: text('tracestate'),
  };
  return scopeOfCall(scope, Number(deadline), sessions, startCalleeSpan('grpc', path, scope));
}

const healthPrefix = '/grpc.health.v1.Health/';

/** Rejects unknown callers, and callers without permission for the method. */
function onlyCallers(callers: Callers, metrics: Metrics, logger: Logger): ServerInterceptor {
  return (method, call) => {
    const { path } = method;
    const refuse = (code: GrpcStatus, details: string, caller: string): void => {
      metrics.grpcRefused.inc({ method: path, caller });
      logger.warn({ method: path, caller }, 'a call was refused');
      call.sendStatus({ code, details });
    };
    return new ServerInterceptingCall(call, {
      start: (next) => {
        next(
          new ServerListenerBuilder()
            .withOnReceiveMetadata((metadata: Metadata, nextMetadata) => {
              if (path.startsWith(healthPrefix) || reflectionPaths.includes(path))
                return nextMetadata(metadata);
              const [authorization] = metadata.get('authorization');
              const key = bearerToken(authorization?.toString());
              const caller = key === undefined ? undefined : callers.identify(key);
              if (caller === undefined)
                refuse(GrpcStatus.UNAUTHENTICATED, 'unauthenticated: the service key is wrong', 'unknown');
              else if (!callers.mayCall(caller, path))
                refuse(GrpcStatus.PERMISSION_DENIED, `forbidden: ${caller} may not call this`, caller);
              else {
                metadata.set(callerKey, caller);
                nextMetadata(metadata);
              }
            })
            .build(),
        );
      },
    });
  };
}
