import { Metadata, status as GrpcStatus } from '@grpc/grpc-js';
import type { ServedStream } from '../calls/service-server.js';
import { requestFaults } from '../disturbances/request-faults.js';
import { serveInBatches, type Batch } from './batches.js';
import { acceptCorrelationId, runInScope } from '../logging/correlation.js';
import { workTally } from '../traffic/work-tally.js';
import type { Logger } from '../logging/logger.js';

/** Header of a stream with the name of the serving process. */
export const servedByKey = 'x-served-by';

/**
 * The server side of a StreamChannel. It sends each response as soon as it is ready, in any order. After an
 * error it sends none: the caller retries, as after a lost message. A list of responses is sent as it is.
 */
export class StreamEndpoint<Request extends { correlationId: string }, Reply extends object> {
  private readonly streams = new Set<ServedStream<Request, Reply>>();
  private inFlight = 0;
  private draining = false;
  private open = true;

  constructor(
    private readonly handle: (request: Request) => Promise<Reply | readonly Reply[] | undefined>,
    private readonly server: { readonly processName: string; readonly logger: Pick<Logger, 'error'> },
  ) {}

  accept(batches: ServedStream<Batch<Request>, Batch<Reply>>): void {
    const stream = serveInBatches(batches);
    this.streams.add(stream);
    stream.on('data', (request: Request) => {
      if (!this.draining) void this.answer(stream, request);
    });
    stream.on('end', () => stream.end());
    stream.on('error', () => this.streams.delete(stream));
    stream.on('close', () => this.streams.delete(stream));
    if (this.draining) stream.end();
    else if (this.open) this.sendHeaders(stream);
  }

  /** Sends a message to all callers. @returns the number of callers */
  push(reply: Reply): number {
    for (const stream of this.streams) stream.write(reply);
    return this.streams.size;
  }

  /** Ends the open streams. New ones get no headers until `resume`. */
  suspend(): void {
    this.open = false;
    for (const stream of this.streams) {
      stream.emit('error', { code: GrpcStatus.UNAVAILABLE, details: 'unavailable: not serving now' });
    }
  }

  /** Serves waiting and new streams. */
  resume(): void {
    if (this.open) return;
    this.open = true;
    for (const stream of this.streams) this.sendHeaders(stream);
  }

  /** Ends each stream after the responses to its messages in flight. */
  drain(): void {
    this.draining = true;
    if (this.inFlight === 0) this.endStreams();
  }

  private async answer(stream: ServedStream<Request, Reply>, request: Request): Promise<void> {
    this.inFlight += 1;
    workTally.beginCall();
    try {
      // `fail` drops a message. So does the end of its stream during a delay, which may be the end of a term.
      if (requestFaults.isActive && !((await requestFaults.admit()) && this.streams.has(stream))) return;
      const scope = { correlationId: acceptCorrelationId(request.correlationId) };
      const reply = await runInScope(scope, () => this.handle(request));
      if (reply === undefined || !this.streams.has(stream)) return;
      if (isList(reply)) for (const one of reply) stream.write(one);
      else stream.write(reply);
    } catch (error) {
      this.server.logger.error({ err: error }, 'a message could not be answered');
    } finally {
      this.inFlight -= 1;
      workTally.endCall();
      if (this.draining && this.inFlight === 0) this.endStreams();
    }
  }

  /** The headers tell the caller that the stream is open. */
  private sendHeaders(stream: ServedStream<Request, Reply>): void {
    const metadata = new Metadata();
    metadata.set(servedByKey, this.server.processName);
    stream.sendMetadata(metadata);
  }

  private endStreams(): void {
    for (const stream of this.streams) stream.end();
  }
}

function isList<Reply extends object>(reply: Reply | readonly Reply[]): reply is readonly Reply[] {
  return Array.isArray(reply);
}
