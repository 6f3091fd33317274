import * as otel from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import type { Span, SpanAttributes, SpanDescription, SpanOutcome, TraceHeaders } from '../logging/span.js';

const propagator = new W3CTraceContextPropagator();
const kinds = {
  server: otel.SpanKind.SERVER,
  client: otel.SpanKind.CLIENT,
  internal: otel.SpanKind.INTERNAL,
};

/** A span of the OpenTelemetry SDK. */
export class SdkSpan implements Span {
  private readonly span: otel.Span;
  private readonly parent: SdkSpan | undefined;
  private readonly kind: SpanDescription['kind'];
  private endedAtMs: number | undefined;

  /** @param from the parent in this process, or the headers of the caller */
  constructor(
    private readonly request: { readonly tracer: otel.Tracer; readonly correlationId: string },
    { name, kind, attributes }: SpanDescription,
    from: SdkSpan | TraceHeaders,
    startTime = nowMs(),
  ) {
    this.kind = kind;
    this.parent = from instanceof SdkSpan ? from : undefined;
    this.span = request.tracer.startSpan(
      name,
      {
        kind: kinds[kind],
        startTime,
        attributes: { 'tristate.correlation_id': request.correlationId, ...attributes },
      },
      this.parent?.context ?? propagator.extract(otel.ROOT_CONTEXT, from, otel.defaultTextMapGetter),
    );
  }

  get ids(): Span['ids'] {
    const { traceId, spanId } = this.span.spanContext();
    return { traceId, spanId };
  }

  headers(): TraceHeaders {
    const headers = {};
    propagator.inject(this.context, headers, otel.defaultTextMapSetter);
    return headers;
  }

  startChild(description: SpanDescription): Span {
    return new SdkSpan(this.request, description, this);
  }

  recordChild(description: SpanDescription, outcome: SpanOutcome, durationMs: number): void {
    const startedAtMs = nowMs() - durationMs;
    // A background loop inherits the scope of the request that started it, and would extend its trace for ever.
    if (startedAtMs > (this.endedAtMs ?? Infinity)) return;
    new SdkSpan(this.request, description, this, startedAtMs).end(outcome);
  }

  annotate(attributes: SpanAttributes): void {
    if (this.endedAtMs === undefined) this.span.setAttributes(attributes);
    this.parent?.annotate(attributes);
  }

  end(outcome: SpanOutcome, attributes?: SpanAttributes): void {
    if (this.endedAtMs !== undefined) return;
    this.endedAtMs = nowMs();
    this.span.setAttributes({ ...attributes, 'tristate.outcome': outcome });
    // An unknown outcome keeps the status UNSET: the work may have succeeded.
    // So does a 4xx at the server, as OpenTelemetry's conventions for HTTP require: it is an error of the client.
    const isClientError = this.kind === 'server' && Number(attributes?.['http.response.status_code']) < 500;
    if (outcome === 'failure' && !isClientError) this.span.setStatus({ code: otel.SpanStatusCode.ERROR });
    this.span.end(this.endedAtMs);
  }

  private get context(): otel.Context {
    return otel.trace.setSpan(otel.ROOT_CONTEXT, this.span);
  }
}

/** The monotonic clock stands still while a laptop sleeps. Beyond this difference it is set to the wall clock again. */
const maxDriftMs = 50;
let originMs = performance.timeOrigin;

/** Epoch milliseconds with fractions. The SDK's own start times are whole, and many spans here are shorter. */
function nowMs(): number {
  const drift = (): number => Date.now() - performance.now() - originMs;
  if (Math.abs(drift()) > maxDriftMs) originMs += drift();
  return originMs + performance.now();
}
