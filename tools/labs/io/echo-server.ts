import { join } from 'node:path';
import { ForkedProcess } from '#hosts/forked-process.js';
import { maxPoolThreads } from './io-models.js';
import type { ServerStart, Usage } from '../shared/echo/server-messages.js';

const ioServer = join(import.meta.dirname, 'server-process.js');

/** An echo server in a process of its own, so that its figures contain nothing else. */
export class EchoServer extends ForkedProcess {
  /** @param port 0 for a free one */
  constructor(model: string, { port = 0, program = ioServer } = {}) {
    // Node reads the size of the pool at its start.
    const options = model === 'thread-pool' ? { env: { UV_THREADPOOL_SIZE: String(maxPoolThreads) } } : {};
    super(`The server of the model ${model}`, program, [model, String(port)], options);
  }

  /** @throws Failure, as `usage` does, if the process has ended */
  start(): Promise<ServerStart> {
    return this.next();
  }

  usage(): Promise<Usage> {
    return this.ask('usage');
  }
}
