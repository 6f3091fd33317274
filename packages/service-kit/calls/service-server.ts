import type { ServerDuplexStream, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { Address } from '#database/config.js';
import type { Logger } from '../logging/logger.js';

/** Ends the streams of a service. */
export interface Drainable {
  /** Finishes the calls in flight, and ends. */
  drain(): void;
}

/** Serves the other services, over gRPC or the RPC of this repository. */
export abstract class ServiceServer {
  /** Name of this process, sent to its callers. */
  abstract readonly processName: string;
  abstract readonly logger: Logger;
  /** @param endpoint ends the service's streams before the server closes */
  abstract add(
    definition: ServiceDefinition,
    implementation: UntypedServiceImplementation,
    endpoint?: Drainable,
  ): void;
  abstract listen(address: Address): Promise<void>;
  /** Rejects new calls, finishes those in flight, and cuts the rest after 5 s. */
  abstract close(): Promise<void>;
}

/** The server's end of a stream. The RPC offers that part of a stream of grpc-js. */
export type ServedStream<Request, Reply> = Pick<
  ServerDuplexStream<Request, Reply>,
  'metadata' | 'writableLength' | 'write' | 'end' | 'on' | 'emit' | 'sendMetadata'
>;

/** Time for the calls in flight when a process ends. */
export const drainMs = 5_000;
