import { Metadata, status as GrpcStatus, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import type { LeaseClient, LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '#generated/store/rpc.js';

export type KeepAliveResult = { readonly reply: LeaseKeepAliveResponse } | { readonly error: ServiceError };

interface OpenStream {
  readonly call: ClientDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;
  /** Receives the outcome of the request in flight. */
  settle: ((result: KeepAliveResult) => void) | undefined;
}

/** Further streams are closed after their request. */
const maxIdleStreams = 4;

/**
 * Renews leases at one member, over streams that stay open: a new stream costs several times the CPU time of a message.
 * A stream has one request at a time, and ends at a timeout. So a late response never confirms a later request.
 */
export class KeepAliveStreams {
  private readonly idle = new Set<OpenStream>();
  private isClosed = false;

  constructor(private readonly leases: LeaseClient) {}

  /** @param metadata for a new stream, if no open one is idle */
  renew(ID: bigint, metadata: Metadata, timeoutMs: number): Promise<KeepAliveResult> {
    const [stream = this.open(metadata)] = this.idle;
    this.idle.delete(stream);
    return new Promise((resolve) => {
      const late = (): void => this.end(stream, errorOf(GrpcStatus.DEADLINE_EXCEEDED, 'Deadline exceeded'));
      const timer = setTimeout(late, Math.max(0, timeoutMs));
      stream.settle = (result): void => {
        clearTimeout(timer);
        stream.settle = undefined;
        resolve(result);
      };
      stream.call.write({ ID });
    });
  }

  close(): void {
    this.isClosed = true;
    for (const { call } of this.idle) call.cancel();
    this.idle.clear();
  }

  private open(metadata: Metadata): OpenStream {
    const call = this.leases.leaseKeepAlive(metadata);
    const stream: OpenStream = { call, settle: undefined };
    call.on('data', (reply: LeaseKeepAliveResponse) => {
      if (stream.settle === undefined) return;
      if (this.isClosed || this.idle.size >= maxIdleStreams) call.end();
      else this.idle.add(stream);
      stream.settle({ reply });
    });
    call.on('error', (error) => this.end(stream, error as ServiceError));
    call.on('end', () => this.end(stream, errorOf(GrpcStatus.UNAVAILABLE, 'the stream has ended')));
    return stream;
  }

  private end(stream: OpenStream, error: ServiceError): void {
    this.idle.delete(stream);
    stream.settle?.({ error });
    stream.call.cancel();
  }
}

function errorOf(code: GrpcStatus, details: string): ServiceError {
  return Object.assign(new Error(details), { code, details, metadata: new Metadata() });
}
