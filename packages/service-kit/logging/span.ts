/** The headers of W3C Trace Context. Calls and messages carry them under these names on every transport. */
export interface TraceHeaders {
  readonly traceparent?: string | undefined;
  readonly tracestate?: string | undefined;
}

export type SpanAttributes = Readonly<Record<string, string | number | undefined>>;

/** `timeout` stands for every unknown outcome. */
export type SpanOutcome = 'success' | 'failure' | 'timeout';

export interface SpanDescription {
  readonly name: string;
  readonly kind: 'server' | 'client' | 'internal';
  readonly attributes?: SpanAttributes;
}

/** A piece of work in a trace. The code uses this interface, so that a process without a collector needs no SDK. */
export interface Span {
  readonly ids: { readonly traceId: string; readonly spanId: string };
  /** Headers that make this span the parent of the receiver's work. */
  headers(): TraceHeaders;
  startChild(description: SpanDescription): Span;
  /** Adds a child that has just ended. */
  recordChild(description: SpanDescription, outcome: SpanOutcome, durationMs: number): void;
  /** Adds attributes to this span, and to its ancestors in this process. */
  annotate(attributes: SpanAttributes): void;
  /** Only the first call counts. */
  end(outcome: SpanOutcome, attributes?: SpanAttributes): void;
}
