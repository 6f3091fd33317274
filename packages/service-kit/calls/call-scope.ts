import { formatRequirement } from '#database/consistency/consistency-requirement.js';
import type { Sessions } from '#database/consistency/sessions.js';
import { acceptCorrelationId, currentScope, type RequestScope } from '../logging/correlation.js';
import type { Span, TraceHeaders } from '../logging/span.js';
import { tracer } from '../spans/tracer.js';

/** Information of a call about the request that it works for. */
export interface CallScope extends TraceHeaders {
  readonly correlationId?: string | undefined;
  /** Consistency level of its reads. */
  readonly consistency?: string | undefined;
  /** Token with what the session has seen and written. */
  readonly session?: string | undefined;
}

/** The scope of a call that the current request makes. */
export function currentCallScope(): CallScope {
  const scope = currentScope();
  if (scope === undefined) return {};
  const { correlationId, requestReads, span } = scope;
  if (requestReads === undefined) return { correlationId, ...span?.headers() };
  return {
    correlationId,
    ...span?.headers(),
    consistency: formatRequirement(requestReads.requirement),
    ...(requestReads.keepsSession && { session: requestReads.token() }),
  };
}

/**
 * The scope in which a callee executes a call.
 *
 * @param endsAtMs deadline of the caller. Calls made for this one must end when its caller stops waiting
 */
export function scopeOfCall(
  { correlationId: offered, consistency, session }: CallScope,
  endsAtMs: number,
  sessions: Sessions | undefined,
  span?: Span,
): RequestScope {
  const correlationId = acceptCorrelationId(offered);
  const scope = { correlationId, span, ...(Number.isFinite(endsAtMs) && { deadlineAtMs: endsAtMs }) };
  if (sessions === undefined || consistency === undefined) return scope;
  return { ...scope, requestReads: sessions.join(consistency, session) };
}

/** Starts the span in which a callee executes a call, if the caller has one. Heartbeats, for example, have none. */
export function startCalleeSpan(system: 'grpc' | 'rpc', method: string, scope: CallScope): Span | undefined {
  if (scope.traceparent === undefined) return undefined;
  const attributes = { [`${system}.method`]: method };
  return tracer?.start({ name: method, kind: 'server', attributes }, scope.correlationId ?? '', scope);
}
