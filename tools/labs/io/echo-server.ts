import { join } from 'node:path';
import { EchoProcess } from '../shared/echo/echo-process.js';
import { maxPoolThreads } from './io-models.js';

const program = join(import.meta.dirname, 'server-process.js');

/** The echo server of one I/O model. */
export class EchoServer extends EchoProcess {
  /** @param port 0 for a free one */
  constructor(model: string, { port = 0 } = {}) {
    // Node reads the size of the pool at its start.
    const options = model === 'thread-pool' ? { env: { UV_THREADPOOL_SIZE: String(maxPoolThreads) } } : {};
    super(program, model, port, options);
  }
}
