import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { currentScope } from '../logging/correlation.js';
import type { Span, SpanAttributes, SpanDescription, SpanOutcome, TraceHeaders } from '../logging/span.js';
import type { TracedMessage, TransactionTracer } from './tracer.js';

/** Beyond this number of open transactions, the span of the oldest ends with an unknown outcome. */
const maxTransactions = 4_096;
/** Time after which a message without a reply has an unknown outcome. */
const maxReplyWaitMs = 10_000;

interface OpenTransaction {
  readonly span: Span;
  /** False while the request may still turn out to ask for a transaction that has ended. */
  hasBegun: boolean;
}

interface SentMessage {
  readonly span: Span;
  readonly phase: string;
  readonly timer: NodeJS.Timeout;
}

/**
 * The spans of transactions, and of a coordinator's messages. They are found by the id of the transaction: timers,
 * streams and shared log writes drive a protocol, so its steps do not run in the scope of its request.
 */
export class TransactionSpans implements TransactionTracer {
  private readonly open = new Map<string, OpenTransaction>();
  /** The latest unanswered message of each branch. */
  private readonly sent = new Map<string, SentMessage>();

  /** @param consoleUrl address of the console, for links to the diagrams of transactions */
  constructor(
    private readonly startTrace: (description: SpanDescription, correlationId: string) => Span,
    private readonly consoleUrl: string | undefined,
  ) {}

  noteEvent({ gid, what }: ProtocolEvent, correlationId: string): void {
    const scope = currentScope();
    const request = scope?.correlationId === correlationId ? scope.span : undefined;
    if (what.kind === 'ended')
      this.end(gid, what.outcome.startsWith('committed') ? 'success' : 'failure', what.outcome);
    else if (what.kind === 'took-over') this.begin(gid, this.startTrace(this.describe(gid), correlationId));
    else if (what.kind === 'received' && what.branch !== undefined)
      this.noteReply(`${gid}/${what.branch}`, what.message);
    else if (
      what.kind === 'sent' &&
      what.message.startsWith('execute:') &&
      this.open.get(gid)?.hasBegun === false
    )
      this.open.delete(gid);
    if (request === undefined || gid === '') return;
    request.annotate(this.attributesOf(gid));
    const isAsked = what.kind === 'received' && what.message === 'execute' && !this.open.has(gid);
    if (isAsked || what.kind === 'began') this.begin(gid, request.startChild(this.describe(gid)));
  }

  parentFor(gid: string): Span | undefined {
    const transaction = this.open.get(gid);
    if (transaction !== undefined) transaction.hasBegun = true;
    return transaction?.span;
  }

  startMessage({ gid, branch, phase, attempt }: TracedMessage, to: string): TraceHeaders | undefined {
    const key = `${gid}/${branch}`;
    this.endMessage(key, 'timeout');
    const span = (this.parentFor(gid) ?? currentScope()?.span)?.startChild({
      name: phase,
      kind: 'client',
      attributes: {
        'tristate.order': gid,
        'branch.index': branch,
        'branch.attempt': attempt,
        'branch.receiver': to,
      },
    });
    if (span === undefined) return undefined;
    const timer = setTimeout(() => this.endMessage(key, 'timeout'), maxReplyWaitMs).unref();
    this.sent.set(key, { span, phase, timer });
    return span.headers();
  }

  /** Ends all open spans, with an unknown outcome. */
  close(): void {
    for (const key of this.sent.keys()) this.endMessage(key, 'timeout');
    for (const gid of this.open.keys()) this.end(gid, 'timeout');
  }

  private begin(gid: string, span: Span): void {
    this.end(gid, 'timeout');
    const [oldest] = this.open.keys();
    if (oldest !== undefined && this.open.size >= maxTransactions) this.end(oldest, 'timeout');
    this.open.set(gid, { span, hasBegun: false });
  }

  private end(gid: string, outcome: SpanOutcome, result?: string): void {
    this.open.get(gid)?.span.end(outcome, { 'transaction.result': result });
    this.open.delete(gid);
  }

  /** @param message for example `prepare: done` or `prepare: refused out-of-stock` */
  private noteReply(key: string, message: string): void {
    const [, phase, result] = /^(.+): (done|refused|invalid)/.exec(message) ?? [];
    if (phase === this.sent.get(key)?.phase) this.endMessage(key, result === 'done' ? 'success' : 'failure');
  }

  private endMessage(key: string, outcome: SpanOutcome): void {
    const message = this.sent.get(key);
    clearTimeout(message?.timer);
    message?.span.end(outcome);
    this.sent.delete(key);
  }

  private describe(gid: string): SpanDescription {
    return { name: 'transaction', kind: 'internal', attributes: this.attributesOf(gid) };
  }

  private attributesOf(gid: string): SpanAttributes {
    const diagram = this.consoleUrl && new URL(`/orders/${gid}`, this.consoleUrl).href;
    return { 'tristate.order': gid, 'tristate.diagram': diagram };
  }
}
