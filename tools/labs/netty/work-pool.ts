import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

/** Passes work to other threads, so that the event loop stays free. */
export class WorkPool {
  private readonly idle: Worker[];
  private readonly waiting: Array<(worker: Worker) => void> = [];

  constructor(threads: number) {
    this.idle = Array.from(
      { length: threads },
      () => new Worker(join(import.meta.dirname, 'pool-thread.js')),
    );
  }

  async run(message: Buffer): Promise<void> {
    const worker = this.idle.pop() ?? (await new Promise<Worker>((resolve) => this.waiting.push(resolve)));
    worker.postMessage(message);
    await once(worker, 'message');
    const next = this.waiting.shift();
    if (next === undefined) this.idle.push(worker);
    else next(worker);
  }
}
