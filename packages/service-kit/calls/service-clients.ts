import type { ClientDuplexStream } from '@grpc/grpc-js';
import type { ServiceName } from '#contract/service-names.js';
import type { StreamMethod, UnaryMethod } from '#rpc/method.js';
import type { Callees } from '../balancing/callees.js';

/** Outcome of a remote call. A timeout is not a failure: the callee may have done the work. */
export type CallResult<Reply> =
  | { readonly outcome: 'success'; readonly reply: Reply }
  /** The callee reported that it did nothing, or the call did not reach it. `code`: the reason. */
  | { readonly outcome: 'failure'; readonly code: string }
  /** No response before the deadline, or the connection broke during the call. */
  | { readonly outcome: 'timeout' };

/** Optional settings of a call. */
export interface CallSettings {
  /** The call has no effect, or the same one at each repetition. It may be retried on another instance. */
  readonly idempotent?: boolean;
  /** Subject of the call, for `consistent-hash`: calls with the same key go to the same instance. */
  readonly key?: string;
  /**
   * Share of the time for the first attempt of a call that may be retried. Otherwise a silent instance would
   * use all of it.
   */
  readonly firstTryShare?: number;
}

/** An instance of a service, which the current strategy chooses, or one process by its HOST:PORT. */
export type Callee = ServiceName | { readonly address: string };

/** Opens streams to other processes, over gRPC or the RPC of this repository. */
export abstract class ServiceStreams {
  /** The streams of a StreamChannel to one process. */
  abstract streamsTo<Request, Reply>(
    address: string,
    method: StreamMethod<Request, Reply>,
  ): StreamSource<Request, Reply>;
}

/** Also makes calls, and balances them over the instances of a service. */
export abstract class ServiceClients extends ServiceStreams {
  abstract readonly callees: Callees;
  /** Name of this process. */
  abstract readonly self: string;
  /**
   * Makes a call. Its deadline is `deadlineAtMs` (epoch milliseconds), or that of the current request if it is
   * earlier.
   */
  abstract ask<Request, Reply>(
    callee: Callee,
    method: UnaryMethod<Request, Reply>,
    request: Request,
    deadlineAtMs: number,
    settings?: CallSettings,
  ): Promise<CallResult<Reply>>;
  /** Closes the connections of `ask`. */
  abstract close(): void;
}

/** The client's end of a stream. The RPC offers that part of a stream of grpc-js. */
export type OpenedStream<Request, Reply> = Pick<
  ClientDuplexStream<Request, Reply>,
  'writableLength' | 'write' | 'end' | 'on'
>;

export interface StreamSource<Request, Reply> {
  readonly address: string;
  readonly client: { close(): void };
  /** Opens a stream. The server must send its headers at once. */
  readonly open: () => OpenedStream<Request, Reply>;
}

/** Name of a method in metrics: `Inventory/Quote`. */
export function nameOf({ path }: { readonly path: string }): string {
  return path.slice(path.lastIndexOf('.') + 1);
}
