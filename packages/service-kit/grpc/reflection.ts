import { once } from 'node:events';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { status, type Server, type ServerDuplexStream, type ServiceDefinition } from '@grpc/grpc-js';

/** Both versions have the same messages. */
export const reflectionPaths = ['v1', 'v1alpha'].map(
  (version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
);

/** After this time without a request, the thread ends and returns its memory. */
const maxIdleMs = 30_000;

/** Lets clients such as grpcurl list and describe `services`. The list may grow until the server listens. */
export function addReflection(server: Server, services: readonly ServiceDefinition[]): void {
  const thread = new ReflectionThread(services);
  const answer = async (stream: ServerDuplexStream<Buffer, Buffer>): Promise<void> => {
    try {
      for await (const request of stream.iterator({ destroyOnReturn: false }))
        if (!stream.write(await thread.ask(request as Buffer))) await once(stream, 'drain');
      stream.end();
    } catch (error) {
      stream.emit('error', { code: status.INTERNAL, details: String(error) });
    }
  };
  const handle = (stream: ServerDuplexStream<Buffer, Buffer>): void => void answer(stream);
  const unchanged = (bytes: Buffer): Buffer => bytes;
  for (const path of reflectionPaths) server.register(path, handle, unchanged, unchanged, 'bidi');
}

/**
 * Runs `@grpc/reflection` on demand. Loading it needs up to half a second of CPU time, which would slow each start.
 * Later, on the main thread, it would delay heartbeats and could cost a leader its lease.
 */
class ReflectionThread {
  private worker: Worker | undefined;
  private idleTimer: NodeJS.Timeout | undefined;
  private latest: Promise<unknown> = Promise.resolve();

  constructor(private readonly services: readonly ServiceDefinition[]) {}

  /** Requests take turns. Each stream has at most one request waiting. */
  ask(request: Buffer): Promise<Buffer> {
    const response = this.latest.then(() => this.exchange(request));
    this.latest = response.catch(() => undefined);
    return response;
  }

  private async exchange(request: Buffer): Promise<Buffer> {
    clearTimeout(this.idleTimer);
    const worker = (this.worker ??= this.start());
    worker.postMessage(request);
    const [response] = (await once(worker, 'message')) as [Uint8Array | string];
    worker.unref();
    this.idleTimer = setTimeout(() => this.stop(), maxIdleMs).unref();
    if (typeof response === 'string') throw new Error(response);
    return Buffer.from(response);
  }

  private start(): Worker {
    const file = createRequire(import.meta.url).resolve('#service-kit/grpc/reflection-worker.js');
    const workerData = this.services.map((service) => Object.values(service)[0]?.path.split('/')[1]);
    return new Worker(file, { workerData, execArgv: [] }).on('error', () => this.stop());
  }

  private stop(): void {
    void this.worker?.terminate();
    this.worker = undefined;
  }
}
