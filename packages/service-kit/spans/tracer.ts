import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { currentScope, runInScope } from '../logging/correlation.js';
import type { Span, SpanDescription, SpanOutcome, TraceHeaders } from '../logging/span.js';

export interface TransactionTracer {
  /** Follows the events that the process records for diagrams. */
  noteEvent(event: ProtocolEvent, correlationId: string): void;
  /** The parent of the work for an open transaction. */
  parentFor(gid: string): Span | undefined;
  /** Starts the span of a coordinator's message, and returns the headers for it. A repair has no open transaction. */
  startMessage(message: TracedMessage, to: string): TraceHeaders | undefined;
}

export type TracedMessage = { gid: string; branch: number; phase: string; attempt: number };

export interface Tracer {
  /** Starts the first span of a request in this process. Without a valid `traceparent` it begins a trace. */
  readonly start: (description: SpanDescription, correlationId: string, from: TraceHeaders) => Span;
  readonly transactions: TransactionTracer;
  /** Sends the spans that wait, for a limited time. */
  readonly close: () => Promise<void>;
}

/** The tracer of this process. It is undefined without a collector, so `tracer?.…` then evaluates no arguments. */
export let tracer: Tracer | undefined;

export function setTracer(started: Tracer | undefined): void {
  tracer = started;
}

export function currentSpan(): Span | undefined {
  return tracer && currentScope()?.span;
}

/** Runs `work` inside `span`, and ends the span. After an exception, the outcome is unknown. */
export async function runInSpan<Result>(
  span: Span,
  work: () => Promise<Result>,
  end: (result: Result) => Parameters<Span['end']>,
): Promise<Result> {
  try {
    const result = await runInScope({ correlationId: '', ...currentScope(), span }, work);
    span.end(...end(result));
    return result;
  } finally {
    span.end('timeout');
  }
}

/**
 * Runs work that several requests share, such as one statement for a batch of orders. The work appears in the trace of
 * each of these requests.
 */
export function runForSpans<Result>(
  owners: readonly { readonly span: Span | undefined }[],
  work: () => Result,
): Result {
  if (tracer === undefined) return work();
  const sharingSpans = owners.flatMap(({ span }) => span ?? []);
  return runInScope({ correlationId: '', ...currentScope(), span: sharingSpans[0], sharingSpans }, work);
}

/** Makes a call to another service, in a span of its own if the current request is traced. */
export function traceCall<Result extends { readonly outcome: SpanOutcome }>(
  system: 'grpc' | 'rpc' | 'rest',
  name: string,
  call: () => Promise<Result>,
): Promise<Result> {
  const span = currentSpan()?.startChild({
    name,
    kind: 'client',
    attributes: { [system === 'rest' ? 'rest.call' : `${system}.method`]: name },
  });
  if (span === undefined) return call();
  return runInSpan(span, call, ({ outcome }) => [outcome, { [`${system}.outcome`]: outcome }]);
}
